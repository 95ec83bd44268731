package network.assay.contracts.protocol.answers;

import java.math.BigInteger;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * The answer to a question. The AnswerRouter accepts it with 2f+1 signatures in its own domain.
 *
 * @param number the integer, or the index of the choice; 0 unless the status is {@link
 *     Status#DECIDED}
 * @param provider gets the provider's fee; zero if the oracles generated the answer themselves
 */
public record ModelAnswer(Bytes32 id, Status status, long number, String text, Address provider)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "ModelAnswer(bytes32 id,uint8 status,int256 number,bytes32 textHash,address provider)");

  private static final BigInteger WORD = BigInteger.TWO.pow(256);

  /** The state of a question. Oracles sign only DECIDED, UNDECIDED, STEERABLE and CUT. */
  public enum Status {
    NONE(0),
    OPEN(1),
    /** A choice or an integer that no honest hardware would have answered differently. */
    DECIDED(2),
    /** Honest hardware could have given another choice or integer. */
    UNDECIDED(3),
    /** A text. Wherever two tokens were nearly tied, its provider could choose between them. */
    STEERABLE(4),
    REFUNDED(5),
    /** A text that its question's limit ended before the model did. Only from the second router. */
    CUT(6);

    private final int code;

    Status(int code) {
      this.code = code;
    }

    /** Its value in the contract's {@code AnswerStatus}. */
    public int code() {
      return code;
    }

    public static Status of(int code) {
      return Stream.of(values())
          .filter(each -> each.code == code)
          .findFirst()
          .orElseThrow(() -> new ProtocolException("OUT_OF_RANGE", "a status of an answer", code));
    }
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  /** A negative number is encoded in two's complement. */
  @Override
  public Object[] values() {
    return new Object[] {
      id, status.code(), BigInteger.valueOf(number).mod(WORD), Keccak.hashUtf8(text), provider
    };
  }
}
