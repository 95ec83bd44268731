/**
 * Turns the oracles' observations into one on-chain report: observation → outcome → signed report →
 * transmission, as deterministic state machines without I/O. Rules: docs/PROTOCOL.md §6. Reading
 * order: {@link network.assay.oracle.report.Effect}, {@link
 * network.assay.oracle.report.CommitteeMember}, {@link
 * network.assay.oracle.report.ObservationRound}, {@link
 * network.assay.oracle.report.OutcomeAgreement}, {@link network.assay.oracle.report.CommitteeLog},
 * {@link network.assay.oracle.report.ReportSigning}.
 *
 * <p><b>Usage.</b> Create one {@link network.assay.oracle.report.CommitteeMember} per epoch and
 * drive it from one thread:
 *
 * <ol>
 *   <li>Construct it with the epoch's persisted records in write order (encoded by {@link
 *       network.assay.oracle.report.DurableCodec}) and a fresh random nonce. Call {@code
 *       onReported} for the reports already on chain, then {@code start}.
 *   <li>Supply inputs through {@code observe}, {@code onMessage}, {@code onTimer}, {@code onBlock},
 *       {@code onReported} and {@code forget}. Salts are 32 fresh random bytes.
 *   <li>Execute the returned effects strictly in order, before the next input. A {@code Persist}
 *       must be durable before any later message is sent. Consecutive {@code Persist}s up to the
 *       next {@code Broadcast} or {@code Send} may share one transaction. A {@code SignOnce} claim
 *       is written in the transaction of its decision. Sending is best effort and must not block
 *       the thread: use a bounded queue per peer that drops the oldest message.
 *   <li>If an effect or {@code SignOnce} fails, stop the process. The state in memory is ahead of
 *       the store, and only a restart makes them consistent.
 *   <li>{@code RequestDecision} is a query to one peer. Pass the response, if any, to {@code
 *       onMessage(peer, decision)}. Serve such queries from {@code decision(seq)} or from the
 *       store's {@code Durable.Decided} records.
 *   <li>{@code Transmit} sends the report to the chain. It is not an error if another oracle sent
 *       it first.
 * </ol>
 *
 * <p>No peer message makes these state machines throw. Decoding a message may throw: constructors
 * and parsers reject out-of-range input with IllegalArgumentException or ProtocolException, which
 * the node treats as that peer's fault.
 *
 * <p>Safety is lost if more than f members are malicious, a store loses data that it reported as
 * durable, several members' stores are rolled back at once, or one key runs in two processes. The
 * rollback of one store is detected (docs/design/decisions/0020). Liveness is lost if more than f
 * members are offline, messages between honest members never arrive, or the chain times of honest
 * members differ by more than 60 s.
 */
@NullMarked
package network.assay.oracle.report;

import org.jspecify.annotations.NullMarked;
