package network.assay.agent.app.inference;

/** Estimates a window's gas from that of a typical call, which differs between chains. */
final class ClaimGas {
  private static final int SESSIONS_PER_CALL = 20;

  private ClaimGas() {}

  static long commit(long callGas, int sessions) {
    return callGas + callGas * sessions / SESSIONS_PER_CALL;
  }

  static long release(long callGas) {
    return callGas / 2;
  }
}
