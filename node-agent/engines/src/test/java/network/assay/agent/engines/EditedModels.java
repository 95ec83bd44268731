package network.assay.agent.engines;

import java.util.HashMap;
import java.util.Map;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;

/** The same files under a changed manifest. */
public final class EditedModels {
  private EditedModels() {}

  public static LocalModel withSetting(LocalModel model, String name, String value) {
    Map<String, String> settings = new HashMap<>(model.manifest().settings());
    settings.put(name, value);
    return edited(model, model.manifest().files(), settings);
  }

  public static LocalModel withFiles(LocalModel model, Map<String, ModelFile> files) {
    return edited(model, files, model.manifest().settings());
  }

  private static LocalModel edited(
      LocalModel model, Map<String, ModelFile> files, Map<String, String> settings) {
    Manifest old = model.manifest();
    return new LocalModel(
        new Manifest(
            old.name(),
            old.kind(),
            old.precision(),
            old.contextTokens(),
            old.source(),
            files,
            settings,
            old.bands(),
            old.calibration()),
        model.paths());
  }
}
