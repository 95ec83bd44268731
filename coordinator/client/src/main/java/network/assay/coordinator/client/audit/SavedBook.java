package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** The file format of an {@link AuditBook}. All amounts are in token base units. */
record SavedBook(
    int version,
    String jobsPaid,
    String testsPaid,
    Map<String, SavedStanding> counted,
    List<SavedWork> works) {
  private static final int VERSION = 1;

  record SavedStanding(int passed, int failed, int jobs, String paid) {}

  record SavedWork(String id, String kind, Set<String> asked, Map<String, String> answers) {}

  static SavedBook of(AuditBook book) {
    Map<String, SavedStanding> counted = new TreeMap<>();
    book.counted()
        .forEach((owner, s) ->
            counted.put(
                owner.hex(),
                new SavedStanding(s.passed(), s.failed(), s.jobs(), s.paid().toString())));
    return new SavedBook(
        VERSION,
        book.jobsPaid().toString(),
        book.testsPaid().toString(),
        counted,
        book.works().stream().map(SavedBook::save).toList());
  }

  private static SavedWork save(Work work) {
    Set<String> asked = new TreeSet<>();
    work.asked().forEach(owner -> asked.add(owner.hex()));
    Map<String, String> answers = new TreeMap<>();
    work.answers().forEach((owner, answer) -> answers.put(owner.hex(), answer.hex()));
    return new SavedWork(work.id().hex(), work.kind().hex(), asked, answers);
  }

  AuditBook toBook() {
    if (version != VERSION) {
      throw new network.assay.coordinator.client.ConsumerException(
          "CANNOT_READ",
          "The audit history has version %s, but version %s is required."
              .formatted(version, VERSION));
    }
    Map<Address, Standing> standings = new TreeMap<>();
    counted.forEach((owner, s) ->
        standings.put(
            Address.fromHex(owner),
            new Standing(s.passed(), s.failed(), s.jobs(), new BigInteger(s.paid()))));
    return new AuditBook(
        works.stream().map(SavedBook::load).toList(),
        standings,
        new BigInteger(jobsPaid),
        new BigInteger(testsPaid));
  }

  private static Work load(SavedWork saved) {
    Work work = Work.fresh(Bytes32.fromHex(saved.id()), Bytes32.fromHex(saved.kind()));
    saved.asked().forEach(owner -> work.asked().add(Address.fromHex(owner)));
    saved
        .answers()
        .forEach(
            (owner, answer) -> work.answers().put(Address.fromHex(owner), Bytes32.fromHex(answer)));
    return work;
  }
}
