# A server with a model. While it runs, its consumer reaches port 8000 at the address that the job's notes name
# ("serves at …", ./assay job status): curl -d "a wonderful film" http://ADDRESS/classify; curl -X POST http://ADDRESS/stop ends it.
# The image: docs/examples/image.sh images/python /usr/bin/python3 /usr/lib/python3.11
version: 2
name: review-server
workload: container
image: example/python@sha256:0f1e2d3c4b5a69788796a5b4c3d2e1f06f1c2d3e4b5a69788796a5b4c3d2e1f0
command: [python3, -I, /assay/in/serve.py, /assay/in/model.json, "8000", /assay/out/answers]
inputs: # docs/examples/inputs
  - name: server
    root: "0x22e7f747aa0c914bd053d0987b077d591d38c8e65cd22c4942b2683ef533b07e"
    bytes: 1804
    path: /assay/in/serve.py
  - name: model
    root: "0xf41857636ecf5a1c70b213d318a11c1e7c32f57e949d57bd461c227e629ff7fd"
    bytes: 280
    path: /assay/in/model.json
outputs:
  - name: answers
    path: /assay/out/answers
    bytesMax: 64KiB
resources:
  cpu: 1
  memory: 256MiB
  disk: 16MiB
  time: 60s # stop it before: what runs into a limit has failed
network:
  serve:
    - name: api
      port: 8000
verification:
  grade: accepted
price:
  max: 1.00
