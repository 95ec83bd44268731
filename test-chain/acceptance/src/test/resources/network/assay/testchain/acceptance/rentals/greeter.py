"""A stock Gradio app. It takes a request and sends its answer in separate calls."""

import gradio

gradio.Interface(lambda name: "Hello " + name, "text", "text", flagging_mode="never", analytics_enabled=False).launch(
    server_port=7860, ssr_mode=False
)
