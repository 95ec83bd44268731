package network.assay.oracle.verify.attest;

import java.util.function.BooleanSupplier;

/**
 * An operation for a benchmark, with a baseline that gives its lower bound. The baseline only
 * verifies the same signatures with the same primitives, with keys already decoded and messages
 * already hashed. The benchmark alternates the two on one thread.
 *
 * @param name a name such as "dcap.tdx.cold"
 * @param signatures how many signatures one operation verifies
 * @param once runs the operation; false means a wrong result, which stops the benchmark
 * @param floor runs the baseline, and returns true if the signatures are valid
 */
public record MeasuredOperation(
    String name, int signatures, BooleanSupplier once, BooleanSupplier floor) {}
