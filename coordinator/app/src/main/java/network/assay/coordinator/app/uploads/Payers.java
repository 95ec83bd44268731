package network.assay.coordinator.app.uploads;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import network.assay.contracts.protocol.Address;

/** Recognises a paid request before its body has arrived. */
@FunctionalInterface
public interface Payers {
  Payers NONE = _ -> Optional.empty();

  /** The paying wallet, if the headers or {@link Upload#head} prove one. */
  Optional<Address> of(HttpServletRequest request);
}
