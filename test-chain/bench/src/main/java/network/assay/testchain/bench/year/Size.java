package network.assay.testchain.bench.year;

/** Every part grows from the first size to the second. */
enum Size {
  TENTH,
  FULL
}
