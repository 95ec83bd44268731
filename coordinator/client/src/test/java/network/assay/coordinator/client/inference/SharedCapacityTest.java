package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;

import network.assay.coordinator.client.keys.internal.NamedKey;
import org.junit.jupiter.api.Test;

class SharedCapacityTest {
  @Test
  void onlyTheOwnerCanTakeEverything() {
    var capacity = new SharedCapacity(4);
    assertThat(capacity.tryAcquire("alice", 3)).isTrue();
    assertThat(capacity.tryAcquire("alice", 1)).isFalse();
    assertThat(capacity.tryAcquire("bob", 1)).isTrue();
    assertThat(capacity.tryAcquire(NamedKey.OWNER, 1)).isFalse();
    capacity.release("alice", 3);
    capacity.release("bob", 1);
    assertThat(capacity.tryAcquire(NamedKey.OWNER, 4)).isTrue();
  }
}
