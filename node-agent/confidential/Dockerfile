# The image of a confidential VM: vLLM's own image, the renderer's pinned libraries, and Assay's package.
# build.sh supplies the context, and refuses a base image without a digest.
ARG VLLM_IMAGE
FROM ${VLLM_IMAGE}

COPY requirements.txt /tmp/requirements.txt
# The base image's vLLM is the renderer too. Nothing is installed or downloaded at run time, except the weights.
RUN python3 -m pip install --no-cache-dir --no-deps --requirement /tmp/requirements.txt \
 && vllm download-kernels \
 && mkdir -p /opt/renderer/bin && touch /opt/renderer/complete \
 && ln -s "$(command -v vllm)" /opt/renderer/vllm \
 && install -d -m 700 /private \
 && ln -s /private/dstack.sock /var/run/dstack.sock
COPY assay /opt/assay
COPY vllm.sh /opt/renderer/bin/vllm
COPY start.sh /opt/start.sh
RUN VLLM_TARGET_DEVICE=cpu /opt/renderer/bin/vllm --version
ENTRYPOINT ["/opt/start.sh"]
