# Counts the lines of each input file.
services:
  counter:
    image: busybox:1.36
    command: [sh, -c, "wc -l /assay/in/*/*.txt >/assay/out/lines"]
    mem_limit: 128m
