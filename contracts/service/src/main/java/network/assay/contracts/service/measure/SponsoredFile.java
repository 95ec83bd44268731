package network.assay.contracts.service.measure;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.rewards.Sponsorship;

/** A file that devices are paid to keep from {@code fromS} until just before {@code untilS}. */
public record SponsoredFile(Sponsorship sponsorship, FileRef content, long fromS, long untilS) {
  /** Empty for the sponsorship of a whole class. */
  public static Optional<SponsoredFile> of(Sponsorship sponsorship, long weekS) {
    long fromS = sponsorship.firstWeek() * weekS;
    return sponsorship
        .file()
        .map(content ->
            new SponsoredFile(sponsorship, content, fromS, fromS + sponsorship.weeks() * weekS));
  }

  public long id() {
    return sponsorship.id();
  }

  public long chunks() {
    return ChunkOpening.chunksOf(content);
  }

  public boolean isKeptAt(long timeS) {
    return fromS <= timeS && timeS < untilS;
  }

  /** Whether it pays this provider's devices of this class. */
  public boolean pays(Address provider, String className) {
    return sponsorship.className().equals(className) && sponsorship.admits(provider);
  }
}
