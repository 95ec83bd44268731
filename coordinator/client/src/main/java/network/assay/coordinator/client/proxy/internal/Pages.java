package network.assay.coordinator.client.proxy.internal;

import java.util.List;
import java.util.Map;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** OpenAI's paged lists. */
public final class Pages {
  public static final int USUAL_LIMIT = 20;
  public static final int LIMIT_MAX = 10_000;

  private Pages() {}

  /** The page that a query's {@code order}, {@code after} and {@code limit} select. */
  public static ObjectNode of(
      List<ObjectNode> newestFirst, Map<String, String> query, int defaultLimit) {
    boolean ascends = ascends(query.getOrDefault("order", "desc"));
    List<ObjectNode> all = ascends ? newestFirst.reversed() : newestFirst;
    int from = query.containsKey("after") ? indexAfter(all, query.get("after"), ascends) : 0;
    int to = Math.min(all.size(), from + limit(query.getOrDefault("limit", ""), defaultLimit));
    List<ObjectNode> page = all.subList(from, to);
    ObjectNode list =
        JsonNodeFactory.instance
            .objectNode()
            .put("object", "list")
            .put("has_more", to < all.size())
            .put("first_id", page.isEmpty() ? null : id(page.getFirst()))
            .put("last_id", page.isEmpty() ? null : id(page.getLast()));
    list.putArray("data").addAll(page);
    return list;
  }

  private static boolean ascends(String order) {
    if (!order.equals("asc") && !order.equals("desc")) {
      throw RequestRefused.invalid("order", "\"order\" must be \"asc\" or \"desc\".");
    }
    return order.equals("asc");
  }

  private static int limit(String given, int fallback) {
    return given.matches("[1-9]\\d{0,8}") ? Math.min(LIMIT_MAX, Integer.parseInt(given)) : fallback;
  }

  /**
   * A client may have deleted the last item of its page. Ids sort by age, so its place is known.
   */
  private static int indexAfter(List<ObjectNode> all, String after, boolean ascends) {
    List<String> ids = all.stream().map(Pages::id).toList();
    if (ids.contains(after) || after.isEmpty()) {
      return ids.indexOf(after) + 1;
    }
    return (int) ids.stream().takeWhile(id -> ascends == (id.compareTo(after) < 0)).count();
  }

  private static String id(JsonNode item) {
    return item.path("id").asString();
  }
}
