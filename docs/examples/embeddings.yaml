# Text to vectors, re-run in part by every oracle.
version: 2
name: embeddings
workload: embeddings
model: "0x9e7373845a15baf9628f8b7047a6199630e0feb371f642a6bee67a3e3d3947ba" # all-MiniLM-L6-v2
precision: fp32
inputs:
  - name: passages # docs/examples/inputs/passages.txt
    root: "0x7a6bbdd400379c11637c18bb746f73d24c5b77a2a48cf5ae9ee39cf15fc7bd66"
    bytes: 147
outputs:
  - name: vectors
    bytesMax: 2MiB
resources:
  time: 10m
verification:
  grade: sampled
price:
  max: 1.00
