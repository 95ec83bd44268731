/** OpenAI's routes for the built-in reference models. Real models are in {@code inference}. */
@NullMarked
package network.assay.coordinator.app.builtin;

import org.jspecify.annotations.NullMarked;
