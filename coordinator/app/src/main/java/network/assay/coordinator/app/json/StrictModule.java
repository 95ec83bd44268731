package network.assay.coordinator.app.json;

import io.swagger.v3.oas.annotations.media.ArraySchema;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * The rules for request records. No value is coerced to another type. A component is required
 * unless it is {@link Nullable}, and a list obeys the bounds of its {@link ArraySchema}.
 */
final class StrictModule extends SimpleModule {
  /** The limit for one string in an array. */
  private static final int ITEM_CHARS_MAX = 96;

  StrictModule() {
    super("requests");
    text(String.class, text -> text);
    text(Address.class, Address::fromHex);
    text(Bytes32.class, Bytes32::fromHex);
    text(Signature.class, Signature::fromHex);
    text(AccountSignature.class, AccountSignature::fromHex);
    scalar(
        Boolean.class,
        "true or false",
        in -> in.currentToken().isBoolean(),
        JsonParser::getBooleanValue);
    scalar(
        Decimal.class,
        "a string or an integer",
        in -> in.hasToken(JsonToken.VALUE_STRING) || in.hasToken(JsonToken.VALUE_NUMBER_INT),
        in -> new Decimal(path(in), in.getString()));
    setDeserializerModifier(
        new ValueDeserializerModifier() {
          @Override
          public ValueDeserializer<?> modifyDeserializer(
              DeserializationConfig config,
              BeanDescription.Supplier type,
              ValueDeserializer<?> standard) {
            return standard instanceof BeanDeserializerBase ? new RecordReader(standard) : standard;
          }
        });
  }

  private <T> void text(Class<T> type, Function<String, T> parse) {
    scalar(
        type,
        "a string",
        in -> in.hasToken(JsonToken.VALUE_STRING),
        in -> {
          if (in.streamReadContext().inArray() && in.getString().length() > ITEM_CHARS_MAX) {
            throw wrongType(path(in), "a string of at most " + ITEM_CHARS_MAX + " characters");
          }
          return parse.apply(in.getString());
        });
  }

  private <T> void scalar(
      Class<T> type, String expected, Predicate<JsonParser> fits, Function<JsonParser, T> read) {
    addDeserializer(
        type,
        new ValueDeserializer<T>() {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) {
            if (!fits.test(in)) {
              throw wrongType(path(in), expected);
            }
            return read.apply(in);
          }
        });
  }

  private static String path(JsonParser in) {
    return in.streamReadContext()
        .pathAsPointer()
        .toString()
        .replaceFirst("/", "")
        .replace('/', '.');
  }

  private static RefusedException wrongType(String path, String expected) {
    return RefusedException.malformed("WRONG_TYPE", path + " must be " + expected + ".");
  }

  /** What a component's annotations demand. Java parses type annotations on every call. */
  private record Rule(RecordComponent component, boolean required, @Nullable ArraySchema bounds) {
    static Rule of(RecordComponent component) {
      return new Rule(
          component,
          !component.getAnnotatedType().isAnnotationPresent(Nullable.class),
          component.getAccessor().getAnnotation(ArraySchema.class));
    }
  }

  private static final class RecordReader extends DelegatingDeserializer {
    private final List<Rule> rules =
        Arrays.stream(handledType().getRecordComponents()).map(Rule::of).toList();

    RecordReader(ValueDeserializer<?> standard) {
      super(standard);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
      return new RecordReader(standard);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
      if (!in.isExpectedStartObjectToken()) {
        throw notAnObject(in);
      }
      Object value = super.deserialize(in, context);
      for (Rule rule : rules) {
        check(rule, ReflectionUtils.invokeMethod(rule.component().getAccessor(), value), in);
      }
      return value;
    }

    private static void check(Rule rule, @Nullable Object value, JsonParser in) {
      RecordComponent component = rule.component();
      boolean missing = value == null && rule.required();
      ArraySchema bounds = rule.bounds();
      if (bounds != null
          && (missing || (value instanceof List<?> list && list.size() > bounds.maxItems()))) {
        throw wrongType(path(in, component), "an array of at most " + bounds.maxItems() + " items");
      }
      if (missing) {
        throw RefusedException.malformed("MISSING_FIELD", "expected " + path(in, component));
      }
    }

    private static String path(JsonParser in, RecordComponent component) {
      String parent = StrictModule.path(in);
      return parent.isEmpty() ? component.getName() : parent + "." + component.getName();
    }

    /** An optional object may be absent, but not null. */
    @Override
    public Object getNullValue(DeserializationContext context) {
      throw notAnObject(context.getParser());
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }

    private static RefusedException notAnObject(JsonParser in) {
      return in.streamReadContext().inArray() && !in.hasToken(JsonToken.START_ARRAY)
          ? wrongType(StrictModule.path(in), "an object")
          : RefusedException.malformed(
              "MISSING_FIELD", "The object " + StrictModule.path(in) + " is required.");
    }
  }
}
