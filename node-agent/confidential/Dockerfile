# The image of a confidential VM: vLLM's own image, the renderer's pinned libraries, and Assay's package.
# build.sh supplies the context, and refuses a base image without a digest. No step needs a GPU.
ARG VLLM_IMAGE
FROM ${VLLM_IMAGE}

# The base image's vLLM is the renderer too. Nothing is installed or downloaded at run time, except the weights.
COPY requirements.txt /opt/renderer/
# pip would replace another version with a wheel that does not fit the base image's libraries and kernels.
RUN pin=$(grep '^vllm==' /opt/renderer/requirements.txt) \
 && python3 -m pip install --no-index --no-deps "$pin" || { echo "VLLM_IMAGE must have $pin." >&2; exit 1; }
RUN python3 -m pip install --no-cache-dir --no-deps --requirement /opt/renderer/requirements.txt \
 && touch /opt/renderer/complete \
 && ln -s "$(command -v vllm)" /opt/renderer/vllm \
 && install -d -m 700 /private \
 && ln -s /private/dstack.sock /var/run/dstack.sock
COPY assay /opt/assay
COPY vllm.sh /opt/renderer/bin/vllm
COPY start.sh /opt/start.sh
# Every vllm command looks for a device first, and a builder has none.
RUN VLLM_TARGET_DEVICE=cpu CUDA_VISIBLE_DEVICES='' /opt/renderer/bin/vllm --version
ENTRYPOINT ["/opt/start.sh"]
