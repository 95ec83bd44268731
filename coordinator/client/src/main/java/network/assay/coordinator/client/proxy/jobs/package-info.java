/**
 * OpenAI's files, batches and fine-tuning jobs, which outlast a request and the proxy's process.
 */
@NullMarked
package network.assay.coordinator.client.proxy.jobs;

import org.jspecify.annotations.NullMarked;
