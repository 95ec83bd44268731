package network.assay.oracle.models.embeddings;

import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.embeddings.convert.Pooling;
import network.assay.oracle.models.embeddings.convert.Settings;
import network.assay.oracle.models.safetensors.SafeTensors;

/** Turns the token vectors of a text into its embedding: pooling, dense layers, normalisation. */
final class Head {
  private static final String WEIGHT = "linear.weight";
  private static final String BIAS = "linear.bias";

  private final Settings settings;
  private final boolean scores;
  private final List<UnaryOperator<float[]>> steps = new ArrayList<>();

  Head(LocalModel model) {
    this.settings = Settings.of(model.manifest());
    this.scores = RerankWorkload.runs(model.manifest());
    for (Settings.Step step : settings.steps()) {
      steps.add(
          step == Settings.Step.NORMALIZE
              ? Head::normalize
              : Dense.load(
                  model.path(Settings.denseRole(steps.size())), step == Settings.Step.DENSE_TANH));
    }
  }

  /** Embeds the text whose token vectors start at the element {@code first} of {@code hidden}. */
  float[] embed(FloatBuffer hidden, int first, int tokens, int width) {
    List<Pooling> modes = settings.pooling();
    float[] vector = new float[modes.size() * width];
    double[] values = new double[tokens];
    for (int component = 0; component < width; component++) {
      for (int token = 0; token < tokens; token++) {
        values[token] = hidden.get(first + token * width + component);
      }
      for (int mode = 0; mode < modes.size(); mode++) {
        vector[mode * width + component] = (float) modes.get(mode).pool(values);
      }
    }
    for (UnaryOperator<float[]> step : steps) {
      vector = step.apply(vector);
    }
    if (vector.length != settings.dimensions() || !Vectors.isFinite(vector)) {
      throw new ModelException(
          "The model did not produce " + settings.dimensions() + " finite numbers.");
    }
    return vector;
  }

  /** A logit may be near zero, so a reranker's distance is not relative. */
  double distance(float[] vector, float[] reference) {
    return scores
        ? Math.abs((double) vector[0] - reference[0])
        : Vectors.distance(vector, reference);
  }

  private static float[] normalize(float[] vector) {
    double norm = Math.max(Vectors.norm(vector), Vectors.NORM_MIN);
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) (vector[i] / norm);
    }
    return vector;
  }

  private record Dense(float[] weights, float[] bias, boolean tanh)
      implements UnaryOperator<float[]> {
    static Dense load(Path file, boolean tanh) {
      try (SafeTensors tensors = SafeTensors.open(List.of(file))) {
        long[] shape = tensors.shape(WEIGHT);
        if (shape.length != 2 || shape[1] == 0) {
          throw new ModelException("The weights of a dense layer are not a matrix.");
        }
        float[] weights = tensors.floats(WEIGHT);
        return new Dense(
            weights,
            tensors.names().contains(BIAS) ? tensors.floats(BIAS) : new float[(int) shape[0]],
            tanh);
      }
    }

    @Override
    public float[] apply(float[] input) {
      if ((long) input.length * bias.length != weights.length) {
        throw new ModelException("A dense layer does not fit the width of the layer before it.");
      }
      float[] output = new float[bias.length];
      for (int row = 0; row < output.length; row++) {
        double sum = bias[row];
        for (int i = 0; i < input.length; i++) {
          sum += (double) weights[row * input.length + i] * input[i];
        }
        output[row] = (float) (tanh ? Math.tanh(sum) : sum);
      }
      return output;
    }
  }
}
