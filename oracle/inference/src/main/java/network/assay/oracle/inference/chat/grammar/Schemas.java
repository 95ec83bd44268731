package network.assay.oracle.inference.chat.grammar;

import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;

/** Adds the schemas of one request to its grammar. They share one allowance of work. */
public final class Schemas {
  private static final long STEPS_MAX = 600_000;

  private final Grammar grammar;
  private final Scalars scalars = new Scalars();
  private final Steps simplifying = new Steps("JSON schemas", STEPS_MAX);
  private final Steps bounding = new Steps("JSON schemas", STEPS_MAX);

  public Schemas(Grammar grammar) {
    this.grammar = grammar;
  }

  /**
   * The name of the rule for a schema.
   *
   * @param loose the rule that replaces a schema which is not strict and cannot be enforced at all
   */
  public String rule(Fields schema, boolean strict, String loose) {
    if (!grammar.isExtended()) {
      return bounded(schema, strict, false);
    }
    try {
      return bounded(new Simplifier(schema, strict, scalars, simplifying).run(), false, true);
    } catch (RequestRefused refused) {
      return strict ? asReleased(schema, refused) : loose;
    }
  }

  /**
   * A strict schema that release 0.2.0 accepts stays accepted, although it reads oneOf as anyOf.
   */
  private String asReleased(Fields schema, RequestRefused cause) {
    try {
      return bounded(schema, true, false);
    } catch (RequestRefused _) {
      throw cause;
    }
  }

  private String bounded(Fields schema, boolean strict, boolean simplified) {
    return grammar.allOrNothing(() -> {
      String rule = new SchemaGrammar(grammar, schema, strict, simplified).root();
      Ambiguity.requireBounded(schema, bounding);
      return rule;
    });
  }
}
