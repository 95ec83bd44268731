package network.assay.oracle.node.evidence;

import network.assay.contracts.protocol.Signature;

/** A struct's ABI words and its signature as received. Only the signature's format is checked. */
public record SignedWords(byte[] words, Signature signature) {}
