/** What the translation of Compose files and Akash SDLs gives to the command line. */
@NullMarked
package network.assay.coordinator.client.spec.internal;

import org.jspecify.annotations.NullMarked;
