/** Runs llama.cpp: a supervised llama-server, and re-runs with libllama in a child process. */
@NullMarked
package network.assay.oracle.models.llama;

import org.jspecify.annotations.NullMarked;
