package network.assay.coordinator.client;

import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;

/** A mutable copy of a job request, used to build a modified request. */
final class RequestParts {
  byte[] input;
  Bytes32 model;
  String precision;
  Grade grade;
  Bytes32 deviceClass;
  long regions;
  BigInteger priceMax;
  HardwareWish hardware;
  Optional<ContainerJob> container;
  Optional<SealWish> seal;
  int attemptsMax;
  Optional<BigInteger> budget;
  Map<Bytes32, InputFiles.Large> large;
  long deleteAfterS;
  Optional<ReplicaWish> replicas;
  Optional<BigInteger> totalMax;

  RequestParts(JobRequest from) {
    this.input = from.input();
    this.model = from.model();
    this.precision = from.precision();
    this.grade = from.grade();
    this.deviceClass = from.deviceClass();
    this.regions = from.regions();
    this.priceMax = from.priceMax();
    this.hardware = from.hardware();
    this.container = from.container();
    this.seal = from.seal();
    this.attemptsMax = from.attemptsMax();
    this.budget = from.budget();
    this.large = from.large();
    this.deleteAfterS = from.deleteAfterS();
    this.replicas = from.replicas();
    this.totalMax = from.totalMax();
  }

  JobRequest together() {
    return new JobRequest(
        input,
        model,
        precision,
        grade,
        deviceClass,
        regions,
        priceMax,
        hardware,
        container,
        seal,
        attemptsMax,
        budget,
        large,
        deleteAfterS,
        replicas,
        totalMax);
  }
}
