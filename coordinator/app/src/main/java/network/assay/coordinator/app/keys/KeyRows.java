package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.keys.internal.NamedKey;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The table {@code api_keys}. Each method is one statement. */
record KeyRows(JdbcClient jdbc) {
  /** A key with money to return, perhaps. */
  record Due(ApiKey key, long revokedS, int returns) {}

  /** Does nothing if the account or the secret has a key already. */
  void add(ApiKey key) {
    NamedKey limits = key.limits();
    jdbc.sql(
            """
            INSERT INTO api_keys (account, wallet, number, secret_hash, name, spend_max, period, models, reduced)
            VALUES (?, ?, ?, ?::bytea, ?, ?::bigint, ?, ?, ?) ON CONFLICT DO NOTHING
            """)
        .params(key.account().toArray(), key.wallet().toArray(), key.number())
        .param(key.hasSecret() ? Bytes32.fromHex(limits.hash()).toArray() : null)
        .param(limits.name())
        .param(key.spendMax().map(BigInteger::longValueExact).orElse(null))
        .param(limits.per().name())
        .param(limits.models().toArray(String[]::new))
        .param(key.buysReduced())
        .update();
  }

  Optional<ApiKey> find(Address account) {
    return one("SELECT * FROM api_keys WHERE account = ?", account.toArray());
  }

  /** Also locks it until the transaction ends. */
  ApiKey lock(Address account) {
    return one("SELECT * FROM api_keys WHERE account = ? FOR UPDATE", account.toArray())
        .orElseThrow();
  }

  Optional<ApiKey> withSecret(String secret) {
    return one("SELECT * FROM api_keys WHERE secret_hash = ?", Keccak.hashUtf8(secret).toArray());
  }

  private Optional<ApiKey> one(String query, byte[] value) {
    return jdbc.sql(query).param(value).query((row, _) -> read(row)).optional();
  }

  /** Keys in use come first, and then the newest. */
  List<ApiKey> of(Address wallet, int skipped, int count) {
    return jdbc.sql(
            "SELECT * FROM api_keys WHERE wallet = ? ORDER BY revoked_s IS NOT NULL, number DESC OFFSET ? LIMIT ?")
        .params(wallet.toArray(), skipped, count)
        .query((row, _) -> read(row))
        .list();
  }

  int nextNumber(Address wallet) {
    return jdbc.sql("SELECT coalesce(max(number) + 1, 0) FROM api_keys WHERE wallet = ?")
        .param(wallet.toArray())
        .query(Integer.class)
        .single();
  }

  void revoke(Address account, long nowS) {
    jdbc.sql("UPDATE api_keys SET revoked_s = ?, due_s = 0 WHERE account = ? AND revoked_s IS NULL")
        .params(nowS, account.toArray())
        .update();
  }

  /** Has the key's balance checked, unless a check is planned. */
  void markDue(Address account) {
    jdbc.sql("UPDATE api_keys SET due_s = 0 WHERE account = ? AND due_s IS NULL")
        .param(account.toArray())
        .update();
  }

  /**
   * Takes the keys that are due, and makes them due again at {@code retryAtS} in case they fail.
   */
  List<Due> claimDue(long nowS, long retryAtS, int limit) {
    return jdbc.sql(
            """
            UPDATE api_keys SET due_s = ? WHERE account IN
              (SELECT account FROM api_keys WHERE due_s <= ? ORDER BY due_s LIMIT ?) RETURNING *
            """)
        .params(retryAtS, nowS, limit)
        .query((row, _) -> new Due(read(row), row.getLong("revoked_s"), row.getInt("returns")))
        .list();
  }

  /** A revoked key's checks become rare, but never end: an audit can refund it much later. */
  void finishCheck(Address account, int returns, long nextS) {
    jdbc.sql(
            "UPDATE api_keys SET returns = returns + ?, due_s = CASE WHEN revoked_s IS NOT NULL THEN ? END WHERE account = ?")
        .params(returns, nextS, account.toArray())
        .update();
  }

  private static ApiKey read(ResultSet row) throws SQLException {
    byte[] hash = row.getBytes("secret_hash");
    long spendMax = row.getLong("spend_max");
    var limits =
        new NamedKey(
            row.getString("name"),
            hash == null ? "" : Bytes32.of(hash).hex(),
            spendMax == 0 ? NamedKey.UNLIMITED : BigInteger.valueOf(spendMax),
            NamedKey.Reset.valueOf(row.getString("period")),
            List.of((String[]) row.getArray("models").getArray()),
            row.getObject("revoked_s") != null);
    return new ApiKey(
        Address.of(row.getBytes("account")),
        Address.of(row.getBytes("wallet")),
        row.getInt("number"),
        limits,
        row.getBoolean("reduced"));
  }
}
