/** The server-rendered web pages. The wallet code is TypeScript in {@code web/}. */
@org.jspecify.annotations.NullMarked
package network.assay.coordinator.app.web;
