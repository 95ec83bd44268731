"""Renders with Cycles, through Blender's Python module. A unit is the frame of that number, as a PNG file."""

import json
import math
import os
import sys
from array import array
from collections.abc import Sequence
from pathlib import Path

import bpy

DATA, OUT = Path("/assay/in/data"), Path("/assay/out")
# Rounding to eight bits alone can move a pixel this far.
NOISE_MIN = 0.5 / 255
# The signature, the size and the pixel format.
PNG_HEADER_BYTES = 29


def find_scene() -> Path:
    scenes = list(DATA.glob("*.blend"))
    if len(scenes) != 1:
        raise ValueError("The input needs exactly one .blend file at its top.")
    return scenes[0]


def is_bundled(path: str) -> bool:
    """A scene names the brushes and other assets of the Blender that saved it. They are absent, or in the image."""
    resolved = Path(path.replace("\\", "/")).resolve()
    return resolved.suffix == ".blend" and "/datafiles/assets/" in str(resolved)


def render(file: Path, frame: int, target: Path, share: float = 1) -> Path:
    """Opens the file for each frame, so that no frame depends on those before it."""
    bpy.ops.wm.open_mainfile(filepath=str(file), load_ui=False, use_scripts=False)
    # Any other file could differ between provider and oracle.
    for path in bpy.utils.blend_paths(absolute=True):
        if not Path(path).resolve().is_relative_to(DATA) and not is_bundled(path):
            raise ValueError(f"The scene needs {path}. Pack it, or send the folder with relative paths.")
    scene = bpy.context.scene
    output, cycles = scene.render, scene.cycles
    output.engine, cycles.device = "CYCLES", "CPU"
    output.use_stamp = output.use_compositing = output.use_sequencer = output.use_freestyle = False
    output.use_file_extension = output.use_multiview = False
    cycles.use_denoising = cycles.use_adaptive_sampling = cycles.shading_system = False
    cycles.time_limit, cycles.use_layer_samples = 0, "IGNORE"
    cycles.samples = max(1, round(cycles.samples * share))
    output.image_settings.media_type = "IMAGE"
    output.image_settings.file_format, output.image_settings.color_depth = "PNG", "8"
    output.filepath = str(target)
    scene.frame_set(frame)
    bpy.ops.render.render(write_still=True)
    return target


def pixels(file: Path) -> Sequence[float]:
    image = bpy.data.images.load(str(file))
    values = array("f", bytes(4 * len(image.pixels)))
    image.pixels.foreach_get(values)
    return values


def compare(file: Path, frame: int, other: Path) -> dict[str, object]:
    """The distance is 1 for a quarter of the samples, unless that changes less than rounding does."""
    again = render(file, frame, Path("/tmp/again"))
    exact = pixels(again)
    claimed = pixels(other) if other.read_bytes().startswith(again.read_bytes()[:PNG_HEADER_BYTES]) else []
    if len(claimed) != len(exact):
        return {"invalid": "It is not a PNG file of the scene's size."}
    error = math.dist(exact, claimed)
    noise = error and math.dist(exact, pixels(render(file, frame, Path("/tmp/cheap"), 0.25)))
    return {"distances": {"pixels": error / max(noise, NOISE_MIN * math.sqrt(len(exact)))}}


def main(action: str, unit: str = "") -> None:
    # Blender prints several lines for each sample.
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    file = find_scene()
    if action == "run":
        first = int(os.environ["ASSAY_FIRST"])
        for frame in range(first, first + int(os.environ["ASSAY_COUNT"])):
            render(file, frame, OUT / f"units/{frame:06}")
            print(f"unit={frame}", file=sys.stderr, flush=True)
    else:
        other = DATA.parent / "claimed" if action == "compare" else render(file, int(unit), Path("/tmp/other"))
        (OUT / "report.json").write_text(json.dumps(compare(file, int(unit), other)))


if __name__ == "__main__":
    main(*sys.argv[1:])
