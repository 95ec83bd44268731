"""Compares the reference server's passes with from_pretrained, on tiny models with random weights."""

import json
import tempfile
import unittest
from concurrent.futures import CancelledError, ThreadPoolExecutor
from pathlib import Path
from unittest import mock

import torch
from reference_blocks import MODEL_TYPES
from reference_memory import Plan, plan
from reference_model import Model
from reference_pass import Text
from reference_passes import Passes
from reference_rounding import BFLOAT16, FLOAT8, FLOAT32
from reference_server import describe_unused_gpu, exit_if_fatal
from reference_weights import Stored, Unsupported
from safetensors.torch import load_file, save_file
from tiny_models import FAMILIES, TINY, TOWER, factory_of, publish, settings_of
from transformers import AutoConfig, AutoModelForCausalLM, AutoModelForImageTextToText

IN_BLOCKS = Plan({7: 1_000}, 1 << 20)
AT_ONCE = Plan({1_000: 1_000}, 1 << 20)
TOKENS = tuple(range(5, 125, 4))
FP4 = torch.tensor([0, 0.5, 1, 1.5, 2, 3, 4, 6, 0, -0.5, -1, -1.5, -2, -3, -4, -6])


class CheckServer(unittest.TestCase):
    def publish(self, family):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        publish(family, folder)
        return folder

    def streamed(self, folder):
        """With this limit, no layer stays loaded, and attention takes only a few queries at a time."""
        model = Model(folder, "cpu", 50_000)
        self.assertFalse(model.keeps_layers)
        return model

    def logits(self, model, passes, precision=FLOAT32):
        states = passes.states(Text(TOKENS, 0, precision))
        with model.computing(precision):
            return model.network(precision).logits(states).float()

    def expected(self, folder, factory=AutoModelForCausalLM):
        model = factory.from_pretrained(folder, dtype=torch.float32, experts_implementation="eager")
        with torch.no_grad():
            return model(torch.tensor([TOKENS]), use_cache=False).logits[0]

    def test_each_family_gives_the_logits_of_from_pretrained(self):
        for family in sorted({*FAMILIES, *MODEL_TYPES}):
            with self.subTest(family):
                folder = self.publish(family)
                model = self.streamed(folder)
                passes = Passes(model, IN_BLOCKS)
                expected = self.expected(folder, factory_of(family))
                torch.testing.assert_close(self.logits(model, passes), expected, atol=1e-4, rtol=1e-4)
                noise = (self.logits(model, passes, BFLOAT16) - expected).abs().median() / expected.std()
                self.assertTrue(1e-4 < noise < 0.2, noise)

    def test_a_multimodal_checkpoint_reads_text_without_its_encoder(self):
        for family, text, vision in [
            ("gemma3", "gemma3_text", TOWER),
            ("gemma4", "gemma4_text", TOWER),
            ("idefics3", "llama", TOWER),
            ("qwen3_5_moe", "qwen3_5_moe_text", {"hidden_size": 32, "intermediate_size": 32, "depth": 4}),
        ]:
            with self.subTest(family):
                folder = self.publish(text)
                config = AutoConfig.for_model(family, text_config=settings_of(text), vision_config=vision)
                AutoModelForImageTextToText.from_config(config, dtype=torch.bfloat16).save_pretrained(folder)
                model = self.streamed(folder)
                expected = self.expected(folder, AutoModelForImageTextToText)
                torch.testing.assert_close(self.logits(model, Passes(model, IN_BLOCKS)), expected, atol=1e-4, rtol=1e-4)
                self.assertLess(model.weights.read_bytes, 0.95 * model.weights.total_bytes)
                self.assertGreater(plan(folder, 1 << 34).context_tokens, 131_072)

    def test_short_texts_share_the_unpacking_of_each_expert(self):
        folder = self.publish("qwen3_moe")
        passes = Passes(self.streamed(folder), AT_ONCE)
        texts = [Text(TOKENS[first:], 0, FLOAT32) for first in range(20)]
        with mock.patch.object(Stored, "unpacked", autospec=True, side_effect=Stored.unpacked) as unpacked:
            with ThreadPoolExecutor(len(texts)) as threads:
                together = list(threads.map(passes.states, texts))
            self.assertLess(unpacked.call_count, len(load_file(folder / "model.safetensors")))
        alone = passes.states(Text(TOKENS[7:], 0, FLOAT32))
        torch.testing.assert_close(together[7], alone, atol=1e-4, rtol=1e-4)

    def test_only_a_cuda_error_other_than_a_lack_of_memory_ends_the_server(self):
        with mock.patch("os._exit") as end:
            exit_if_fatal(torch.OutOfMemoryError("CUDA out of memory."))
            exit_if_fatal(FileNotFoundError("model.safetensors"))
            end.assert_not_called()
            exit_if_fatal(RuntimeError("CUDA error: an illegal memory access was encountered"))
            end.assert_called_once()

    def test_a_gpu_that_pytorch_cannot_use_is_named(self):
        devices = Path(self.enterContext(tempfile.TemporaryDirectory()))
        with mock.patch("torch.cuda.is_available", return_value=False):
            self.assertEqual(describe_unused_gpu(devices), "")
            (devices / "nvidia0").touch()
            self.assertIn("driver", describe_unused_gpu(devices))

    def quantise(self, folder, settings, pack):
        """Stores the packed tensors, and returns the logits of the values that they stand for."""
        plain, packed = {}, {}
        for name, tensor in load_file(folder / "model.safetensors").items():
            values, stored = pack(name, tensor.float()) or (tensor.clone(), {name: tensor.clone()})
            plain[name] = values.contiguous()
            packed.update(stored)
        save_file(plain, folder / "model.safetensors")
        expected = self.expected(folder)
        save_file(packed, folder / "model.safetensors")
        config = json.loads((folder / "config.json").read_text())
        (folder / "config.json").write_text(json.dumps({**config, "quantization_config": settings}))
        return expected

    def check_format(self, family, settings, pack):
        folder = self.publish(family)
        expected = self.quantise(folder, settings, pack)
        model = self.streamed(folder)
        passes = Passes(model, IN_BLOCKS)
        torch.testing.assert_close(self.logits(model, passes), expected, atol=1e-4, rtol=1e-4)
        self.assertEqual(FLOAT8 in model.precisions, settings["quant_method"] == "fp8")
        if FLOAT8 in model.precisions:
            noise = [(self.logits(model, passes, each) - expected).abs().median() for each in (BFLOAT16, FLOAT8)]
            self.assertTrue(2 < noise[1] / noise[0] < 30, noise)
        self.assertGreater(plan(folder, 1 << 34).context_tokens, 131_072)

    def test_fp8_with_blocks_that_do_not_divide_the_matrix(self):
        def pack(name, matrix):
            if "proj" not in name:
                return None
            rows, columns = matrix.shape
            scale = 0.5 + torch.rand(-(-rows // 48), -(-columns // 48))
            full = scale[torch.arange(rows) // 48][:, torch.arange(columns) // 48]
            stored = (matrix / full).to(torch.float8_e4m3fn)
            return stored.float() * full, {name: stored, name + "_scale_inv": scale}

        self.check_format("qwen3_moe", {"quant_method": "fp8", "weight_block_size": [48, 48]}, pack)

    def test_fp8_with_a_scale_for_each_row(self):
        def pack(name, matrix):
            if "proj" not in name:
                return None
            scale = matrix.abs().amax(1, keepdim=True) / 448
            stored = (matrix / scale).to(torch.float8_e4m3fn)
            return stored.float() * scale, {name: stored, name + "_scale": scale}

        self.check_format("llama", {"quant_method": "compressed-tensors", "format": "float-quantized"}, pack)

    def test_stacked_fp8_experts_each_use_their_own_scale(self):
        for shape in [(3,), (3, 1), (3, 1, 1)]:
            stack = Stored(torch.ones(3, 3, 3).to(torch.float8_e4m3fn), torch.tensor([1.0, 2.0, 3.0]).reshape(shape))
            self.assertEqual(stack.expert(1).unpacked().unique().tolist(), [2.0])

    def test_an_architecture_whose_dry_run_fails_gets_an_estimate(self):
        self.assertGreater(plan(self.publish("jetmoe"), 1 << 30).context_tokens, 4_096)

    def test_mxfp4(self):
        def pack(name, matrix):
            if "experts" not in name or not name.endswith("proj"):
                return None
            experts, inputs, outputs = matrix.shape
            codes = torch.randint(16, (experts, outputs, inputs // 32, 32))
            exponents = torch.randint(120, 123, codes.shape[:-1])
            values = FP4[codes] * 2.0 ** (exponents[..., None] - 127)
            blocks = (codes[..., 0::2] | codes[..., 1::2] << 4).to(torch.uint8)
            stored = {name + "_blocks": blocks, name + "_scales": exponents.to(torch.uint8)}
            return values.flatten(2).transpose(1, 2), stored

        self.check_format("gpt_oss", {"quant_method": "mxfp4"}, pack)

    def test_another_format_and_a_missing_tensor_are_named(self):
        folder = self.publish("llama")
        tensors = load_file(folder / "model.safetensors")
        save_file({n: t.clone() for n, t in tensors.items() if "0.mlp.up" not in n}, folder / "model.safetensors")
        with self.assertRaisesRegex(Unsupported, "up_proj"):
            Model(folder, "cpu", 1 << 30).load(0)
        self.quantise(folder, {"quant_method": "awq"}, lambda *_: None)
        with self.assertRaisesRegex(Unsupported, "awq"):
            Model(folder, "cpu", 1 << 30)

    def test_waiting_texts_share_one_read_and_one_failure_ends_no_other(self):
        model = self.streamed(self.publish("llama"))
        passes = Passes(model, IN_BLOCKS)
        before = model.weights.read_bytes
        texts = [Text(TOKENS[first:], 0, precision) for first in range(10) for precision in (FLOAT32, BFLOAT16)]
        prefix = Text(TOKENS[:12], 4, FLOAT32)
        with ThreadPoolExecutor(len(texts) + 2) as threads:
            broken = threads.submit(passes.states, Text((TINY["vocab_size"],), 0, FLOAT32))
            states = list(threads.map(passes.states, [*texts, prefix]))
        self.assertIsInstance(broken.exception(), IndexError)
        self.assertEqual([len(each) for each in states[:-1]], [len(text.tokens) for text in texts])
        self.assertTrue(torch.equal(states[-1], states[0][4:12]))
        self.assertTrue(torch.equal(passes.recent_states(Text(TOKENS[:9], 8, FLOAT32)), states[0][8:9]))
        self.assertEqual(passes.count, 1)
        self.assertLess(model.weights.read_bytes - before, model.weights.total_bytes)

    def test_a_conversation_takes_the_room_of_its_longest_turn(self):
        passes = Passes(self.streamed(self.publish("llama")), IN_BLOCKS)
        passes._tokens_max = len(TOKENS)
        turns = [Text(TOKENS[:end], end - 1, FLOAT32) for end in range(20, len(TOKENS) + 1)]
        with ThreadPoolExecutor(len(turns) + 1) as threads:
            list(threads.map(passes.states, [*turns, Text(TOKENS[1:], 0, FLOAT32)]))
        self.assertEqual(passes.count, 2)

    def test_turns_whose_answers_were_dropped_share_their_prompts(self):
        for family in (*MODEL_TYPES, "phi3"):
            with self.subTest(family):
                folder = self.publish(family)
                self.check_branches(self.streamed(folder), Model(folder, "cpu", 1 << 30), family in MODEL_TYPES)

    def check_branches(self, model, alone, has_branches):
        embedded = []
        embedding = model.networks[FLOAT32].model.get_input_embeddings()
        embedding.register_forward_pre_hook(lambda _, ids: embedded.append(ids[0].numel()))
        turns = [
            Text((*TOKENS[:end], 7, 8, 10), end - 1, precision)
            for end in (17, 22, 30)
            for precision in (FLOAT32, BFLOAT16)
        ]
        with ThreadPoolExecutor(len(turns)) as threads:
            found = list(threads.map(Passes(model, IN_BLOCKS).states, turns))
        self.assertEqual(sum(embedded), 4 + 4 + 33 if has_branches else 20 + 25 + 33)
        passes = Passes(alone, AT_ONCE)
        for turn, states in zip(turns, found, strict=True):
            expected = passes.states(Text(turn.tokens, turn.start, turn.precision))
            if turn.precision == FLOAT32:
                torch.testing.assert_close(states, expected, atol=1e-4, rtol=1e-4)
            else:
                self.assertLess((states - expected).abs().median(), 0.05)

    def test_a_text_whose_caller_has_left_reads_no_weights(self):
        model = self.streamed(self.publish("llama"))
        before = model.weights.read_bytes
        with self.assertRaises(CancelledError):
            Passes(model, IN_BLOCKS).states(Text(TOKENS, 0, FLOAT32, is_awaited=lambda: False))
        self.assertEqual(model.weights.read_bytes, before)

    def test_a_pass_fails_while_the_weights_are_gone_and_works_again_later(self):
        folder = self.publish("llama")
        model = self.streamed(folder)
        passes = Passes(model, IN_BLOCKS)
        (folder / "model.safetensors").rename(folder / "away")
        with self.assertRaises(FileNotFoundError):
            self.logits(model, passes)
        (folder / "away").rename(folder / "model.safetensors")
        torch.testing.assert_close(self.logits(model, passes), self.expected(folder), atol=1e-4, rtol=1e-4)


if __name__ == "__main__":
    torch.set_num_threads(1)
    unittest.main()
