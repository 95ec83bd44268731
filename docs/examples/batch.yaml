# One command in a container: how often each word occurs. It reads /assay/in, writes /assay/out, and reaches nothing.
# The image: docs/examples/image.sh images/shell
version: 2
name: count-words
workload: container
# A name and the digest of a manifest. This one is made up: put that of your image, or say it with --with-image.
image: example/shell@sha256:6f1c2d3e4b5a69788796a5b4c3d2e1f00f1e2d3c4b5a69788796a5b4c3d2e1f0
command: [/bin/sh, -c, "tr -cs 'A-Za-z' '\\n' </assay/in/text | tr 'A-Z' 'a-z' | sort | uniq -c | sort -rn >/assay/out/words"]
inputs:
  - name: text # docs/examples/inputs/text.txt
    root: "0x7b790a451a26f6a38d3c1b9aa865d2ce63144c9083935bec969f51c92b1bf13b"
    bytes: 76
    path: /assay/in/text
outputs:
  - name: words
    path: /assay/out/words
    bytesMax: 64KiB
resources:
  cpu: 1
  memory: 128MiB
  disk: 16MiB
  time: 60s
verification:
  grade: accepted
price:
  max: 1.00
