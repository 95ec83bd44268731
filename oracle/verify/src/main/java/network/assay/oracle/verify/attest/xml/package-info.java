/**
 * The subset of XML that signed manifests need: a bounded parser without DTDs or custom entities,
 * canonicalisation, and enveloped signatures. Unsupported input is refused.
 */
@NullMarked
package network.assay.oracle.verify.attest.xml;

import org.jspecify.annotations.NullMarked;
