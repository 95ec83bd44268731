package network.assay.coordinator.match;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;

/**
 * The conditions that an offer must meet to match a request, in the order of evaluation. If no
 * offer matches, the response names the condition that eliminated the last remaining offers.
 */
public enum Filter {
  UNIT {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return slot.view.offer().unit() == request.unit();
    }

    @Override
    String got(Request request, long nowS) {
      return "unit " + request.unit();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.value(String.valueOf(slot.view.offer().unit()));
    }

    @Override
    String want(Tally tally) {
      return "unit " + tally.listed();
    }
  },
  DEVICE_CLASS {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.deviceClass().isZero()
          || request.deviceClass().equals(slot.view.offer().deviceClass());
    }

    @Override
    String got(Request request, long nowS) {
      return "device class " + request.deviceClass();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.value(slot.view.offer().deviceClass().hex());
    }

    @Override
    String want(Tally tally) {
      return "device class " + tally.listed();
    }
  },
  GPU_MODEL {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.hardware().gpuModels().isEmpty()
          || request.hardware().gpuModels().contains(slot.view.hardware().gpuModel());
    }

    @Override
    String got(Request request, long nowS) {
      return request.hardware().models();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      String model = slot.view.hardware().gpuModel();
      tally.value(model.isEmpty() ? "a node that does not declare it" : model);
    }

    @Override
    String want(Tally tally) {
      return tally.listed();
    }
  },
  GPU_COUNT {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      int cards = request.hardware().cards();
      Hardware has = slot.view.hardware();
      return cards == 0 || (!has.shared() && cards <= has.cards());
    }

    @Override
    String got(Request request, long nowS) {
      return request.hardware().cards() + " GPUs in one node";
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.view.hardware().shared() ? 0 : slot.view.hardware().cards());
    }

    @Override
    String want(Tally tally) {
      return tally.most() == 0
          ? "a share of a GPU: these nodes offer no whole one now. That may be temporary, because a"
              + " provider withholds a GPU while its models earn more"
          : "at most " + tally.most() + " GPUs";
    }
  },
  VRAM {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      long has = slot.view.hardware().vramBytes();
      return request.hardware().vramMinBytes() <= has && has <= request.hardware().vramMaxBytes();
    }

    @Override
    String got(Request request, long nowS) {
      long max = request.hardware().vramMaxBytes();
      String upTo = max == Long.MAX_VALUE ? "or more" : "to " + max + " bytes";
      return request.hardware().vramMinBytes() + " " + upTo + " of VRAM per GPU";
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.view.hardware().vramBytes());
    }

    @Override
    String want(Tally tally) {
      return tally.least() == tally.most()
          ? "what includes " + tally.least() + " bytes"
          : "what includes some of " + tally.least() + " to " + tally.most() + " bytes";
    }
  },
  COMPUTE_CAPABILITY {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.hardware().computeCapabilityMin() <= slot.view.hardware().computeCapability();
    }

    @Override
    String got(Request request, long nowS) {
      return "compute capability " + capability(request.hardware().computeCapabilityMin());
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.view.hardware().computeCapability());
    }

    @Override
    String want(Tally tally) {
      return "at most " + capability(tally.most());
    }
  },
  CONFIRMED {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return !request.hardware().confirmed() || slot.view.hardware().confirmed();
    }

    @Override
    String got(Request request, long nowS) {
      return "a GPU whose class the oracles confirmed recently";
    }

    @Override
    String want(Tally tally) {
      return "no such GPU now: retry later, or drop this condition";
    }
  },
  REGION {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.regions() == 0 || (request.regions() & slot.view.offer().regions()) != 0;
    }

    @Override
    String got(Request request, long nowS) {
      return "regions " + hex(request.regions());
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.bits |= slot.group.regions;
    }

    @Override
    String want(Tally tally) {
      return "regions out of " + hex(tally.bits);
    }
  },
  TEE {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.hardware().teeMin().compareTo(slot.view.hardware().tee()) <= 0;
    }

    @Override
    String got(Request request, long nowS) {
      return "a TEE of " + request.hardware().teeMin();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.view.hardware().tee().level());
    }

    @Override
    String want(Tally tally) {
      return "at most " + Tee.of((int) tally.most());
    }
  },
  GRADE {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return (slot.view.offer().grades() & request.grade().bit()) != 0;
    }

    @Override
    String got(Request request, long nowS) {
      return "grade "
          + request.grade()
          + (request.grade() == Grade.ATTESTED
              ? " (a device offers it only after the oracles have pinned its TEE's measurements)"
              : "");
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.bits |= slot.view.offer().grades();
    }

    @Override
    String want(Tally tally) {
      return "a grade out of bits " + hex(tally.bits);
    }
  },
  DURATION {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      Offer offer = slot.view.offer();
      return offer.durationMinS() <= request.runWindowS()
          && request.runWindowS() <= offer.durationMaxS();
    }

    @Override
    String got(Request request, long nowS) {
      return "a run window of " + request.runWindowS() + " s";
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.group.durationMinS);
      tally.number(slot.group.durationMaxS);
    }

    @Override
    String want(Tally tally) {
      return "what some offer of %d to %d s holds".formatted(tally.least(), tally.most());
    }
  },
  MODEL {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.model().isZero()
          || (slot.view.models().contains(request.model())
              && !lacksGpu(slot, request, request.model()));
    }

    private static boolean lacksGpu(Slot slot, Request request, Bytes32 model) {
      return request.hardware().needsGpu() && slot.view.hardware().cpuModels().contains(model);
    }

    @Override
    String got(Request request, long nowS) {
      return ready(request.model());
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      slot.view
          .models()
          .forEach(model ->
              tally.value(
                  ready(model) + (lacksGpu(slot, request, model) ? " on the CPU only" : "")));
    }

    @Override
    String want(Tally tally) {
      return tally.listed();
    }

    @Override
    String sentence(Refusal refusal) {
      boolean onlyPorts =
          refusal.got().contains("network.serve") && !refusal.want().contains("network.serve");
      return onlyPorts
          ? "no provider serves ports (network.serve) among those that fit; remove the public ports, or rent a machine and use ssh -L"
          : super.sentence(refusal);
    }
  },
  LIMITS {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.needs().fits(slot.view.hardware().limits());
    }

    @Override
    String got(Request request, long nowS) {
      return LimitsText.needs(request.needs());
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.needs = request.needs();
      tally.limits = tally.limits.max(slot.view.hardware().limits());
    }

    @Override
    String want(Tally tally) {
      return LimitsText.shortfall(tally.needs, tally.limits);
    }

    @Override
    String sentence(Refusal refusal) {
      return refusal.want();
    }
  },
  EXPIRY {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return nowS <= slot.view.offer().expiry();
    }

    @Override
    String got(Request request, long nowS) {
      return "chain time " + nowS;
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.view.offer().expiry());
    }

    @Override
    String want(Tally tally) {
      return "a fresh offer; the last one ended at " + tally.most();
    }
  },
  REPUTATION {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return slot.reputation >= request.reputationMin();
    }

    @Override
    String got(Request request, long nowS) {
      return "a reputation of " + request.reputationMin();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.number(slot.reputation);
    }

    @Override
    String want(Tally tally) {
      return "at most " + tally.most();
    }
  },
  LINK {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return slot.view.link().meets(request.hardware().link());
    }

    @Override
    String got(Request request, long nowS) {
      return "a measured " + String.join(", ", request.hardware().link().parts());
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.link = tally.link.max(slot.view.link());
    }

    @Override
    String want(Tally tally) {
      return tally.link.equals(LinkQuality.NONE)
          ? "only devices that the oracles have not measured"
          : "at best " + String.join(", ", tally.link.parts());
    }
  },
  PRICE {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      // The market contract rejects a price of zero, because no stake would be locked.
      return slot.view.offer().price().signum() > 0
          && slot.view.offer().price().compareTo(request.priceMax()) <= 0;
    }

    @Override
    String got(Request request, long nowS) {
      return "priceMax " + request.priceMax();
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      if (slot.band <= tally.band) { // Only the cheapest offer is reported.
        tally.band = slot.band;
        tally.price(slot.view.offer().price());
      }
    }

    @Override
    String want(Tally tally) {
      return "at least " + tally.price();
    }

    @Override
    String sentence(Refusal refusal) {
      return refusal.want().replace("at least ", "the cheapest charges ")
          + refusal.got().replace("priceMax ", ", you allow ");
    }
  },
  EXCLUDED {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return !request.excludedDevices().contains(slot.view.offer().device());
    }

    @Override
    String got(Request request, long nowS) {
      return request.excludedDevices().size() + " devices that failed this order or are avoided";
    }

    @Override
    String want(Tally tally) {
      return "another device";
    }
  },
  OPERATOR {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      Address owner = slot.view.operator();
      return !request.excludedOperators().contains(owner) && request.owners().admits(owner);
    }

    @Override
    String got(Request request, long nowS) {
      Address only = request.owners().only();
      int excluded = request.excludedOperators().size() + request.owners().not().size();
      return only.isZero()
          ? "a device of none of " + excluded + " owners that you or its failures exclude"
          : "a device of " + only;
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      tally.value(slot.view.operator().hex());
    }

    @Override
    String want(Tally tally) {
      return "one of " + tally.listed();
    }
  },
  INPUT_KEY {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return request.only().isZero() || request.only().equals(slot.view.offer().device());
    }

    @Override
    String got(Request request, long nowS) {
      return "the device that the input is sealed to";
    }

    @Override
    String want(Tally tally) {
      return "only other devices: order again to seal the input for one of them";
    }
  },
  CAPACITY {
    @Override
    boolean admits(Slot slot, Request request, long nowS) {
      return !slot.setAside && slot.unheldPlaces >= need(slot, request);
    }

    @Override
    String got(Request request, long nowS) {
      int cards = request.hardware().cards();
      return cards <= 1 ? "one more job" : "one more job with " + cards + " GPUs";
    }

    @Override
    void note(Tally tally, Slot slot, Request request) {
      if (slot.freePlaces == 0) {
        tally.sold += slot.sold ? 1 : 0;
        tally.busy += slot.sold ? 0 : 1;
      } else if (slot.freePlaces >= need(slot, request)) {
        // The free capacity is reserved, for price quotes or for a job that needs the whole node.
        tally.held++;
      } else {
        tally.partly++;
      }
    }

    @Override
    String want(Tally tally) {
      return "a device with room: %d busy, %d with too few GPUs free, %d held by quotes, %d with their volume sold"
          .formatted(tally.busy, tally.partly, tally.held, tally.sold);
    }
  };

  /** The conditions that give the same result for all offers of one {@link Kind}. */
  static final List<Filter> OF_KIND =
      List.of(
          UNIT,
          DEVICE_CLASS,
          GPU_MODEL,
          GPU_COUNT,
          VRAM,
          COMPUTE_CAPABILITY,
          CONFIRMED,
          TEE,
          GRADE,
          MODEL,
          LIMITS);

  /** Returns this filter's bit in a bit set of filters. */
  // Using the ordinal is safe, because the bits are never stored or sent.
  @SuppressWarnings("EnumOrdinal")
  int bit() {
    return 1 << ordinal();
  }

  abstract boolean admits(Slot slot, Request request, long nowS);

  /** Describes what the request asks for under this condition. */
  abstract String got(Request request, long nowS);

  /** Adds the relevant value of an offer that fails this condition to the tally. */
  void note(Tally tally, Slot slot, Request request) {}

  /** Describes what the request would have to ask for to match some of the tallied offers. */
  abstract String want(Tally tally);

  String sentence(Refusal refusal) {
    return "requested: " + refusal.got() + "; available: " + refusal.want();
  }

  /**
   * Returns how many GPUs the request needs on this node, or 1 (a job slot) if the node shares its
   * GPU. The result is capped at the node's GPU count, because the GPU_COUNT filter already rejects
   * requests for more GPUs.
   */
  private static int need(Slot slot, Request request) {
    int cards = request.hardware().cards();
    return slot.shared || cards <= 1 ? 1 : Math.min(cards, slot.cards);
  }

  /**
   * Describes a model hash for the user. If the hash encodes a container feature instead of a
   * model, describes that feature.
   */
  private static String ready(Bytes32 model) {
    return ContainerNeeds.meaning(model).orElseGet(() -> "model " + model.hex());
  }

  private static String hex(long set) {
    return "0x" + Long.toHexString(set);
  }

  private static String capability(long tenths) {
    return tenths / 10 + "." + tenths % 10;
  }
}
