"""Honest and cheating providers of the rendering program, inside its image: render.py SCENARIO SEED FRAMES."""

import json
import sys
from importlib import import_module
from pathlib import Path

import bpy

sys.path.insert(0, "/program")
program = import_module("main")
seed, frames = map(int, sys.argv[-2:])
file = Path("/tmp/scene.blend")
scene, cube = bpy.context.scene, bpy.data.objects["Cube"]
scene.render.resolution_x, scene.render.resolution_y = 96, 64
scene.cycles.samples, scene.cycles.seed = 32, seed
bpy.ops.mesh.primitive_plane_add(size=20, location=(0, 0, -1))
for frame in (0, frames):
    cube.rotation_euler.z = frame / 10
    cube.keyframe_insert("rotation_euler", frame=frame)
bpy.ops.wm.save_as_mainfile(filepath=str(file))

rows = []
for frame in range(frames):
    shares = {"honest frames": 1, "a quarter of the samples": 0.25, "adaptive: 30 samples of 32": 30 / 32}
    noise = program.compare(file, frame, program.render(file, frame, Path("/tmp/other")))
    for name, share in shares.items():
        claimed = program.render(file, frame, Path("/tmp/claimed"), share)
        rows.append({"case": name, "compare": program.compare(file, frame, claimed), "noise": noise})
Path("/assay/out/report.json").write_text(json.dumps(rows))
