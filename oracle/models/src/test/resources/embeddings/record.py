"""Record the fixtures of the embedding tests: python record.py

Writes tiny models with random weights beside this file, and references.json with the vectors that
sentence-transformers computes for them and for a model from the hub. It also names the
library versions that produced them.
"""

import base64
import json
import shutil
import string
import tempfile
from pathlib import Path

import sentence_transformers
import torch
import transformers
from sentence_transformers import SentenceTransformer, models
from tokenizers import Tokenizer, normalizers, pre_tokenizers, processors
from tokenizers.models import WordPiece

HERE = Path(__file__).parent
HUB_MODEL, HUB_REVISION = "intfloat/e5-small-v2", "ffb93f3bd4047442299a41ebb6fa998a38507c52"
TEXTS = [
    "Hello World",
    "\u00a0Où est le garçon? 東京 👍🏽\n",
    "Literal [SEP] and <pad> and </s> tokens",
    "A long text that the model cuts at its limit. " * 60,
]
BERT_TOKENS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]"]
ROBERTA_TOKENS = ["<s>", "<pad>", "</s>", "<unk>"]
KEPT = ["config.json", "model.safetensors", "modules.json", "sentence_bert_config.json", "tokenizer.json"]
SIZES = {"hidden_size": 8, "num_attention_heads": 2, "num_hidden_layers": 2, "max_position_embeddings": 162}


def tokenizer(
    special: list[str], first: str, last: str, unknown: str, padding: str
) -> transformers.PreTrainedTokenizerFast:
    letters = list(string.ascii_lowercase)
    words = special + letters + ["##" + letter for letter in letters] + list("?.H")
    vocabulary = {word: index for index, word in enumerate(words)}
    native = Tokenizer(WordPiece(vocabulary, unk_token=unknown))
    native.normalizer = normalizers.NFKD()
    native.pre_tokenizer = pre_tokenizers.BertPreTokenizer()
    native.add_special_tokens(special)
    frame = [(token, vocabulary[token]) for token in (first, last)]
    native.post_processor = processors.TemplateProcessing(single=f"{first} $A {last}", special_tokens=frame)
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=native, pad_token=padding, model_input_names=["input_ids", "attention_mask"]
    )


def tiny(kind: str, head: list[object], lowercase: bool = False, **config: object) -> SentenceTransformer:
    if kind in ("bert", "distilbert"):
        words = tokenizer(BERT_TOKENS, "[CLS]", "[SEP]", "[UNK]", "[PAD]")
    else:
        words = tokenizer(ROBERTA_TOKENS, "<s>", "</s>", "<unk>", "<pad>")
    network = transformers.AutoModel.from_config(
        transformers.AutoConfig.for_model(kind, vocab_size=59, **SIZES, **config)
    )
    for name, parameter in network.named_parameters():
        torch.nn.init.normal_(parameter, 1.0 if name.lower().endswith("norm.weight") else 0.0, 0.4)
    with tempfile.TemporaryDirectory() as folder:
        network.save_pretrained(folder)
        words.save_pretrained(folder)
        encoder = models.Transformer(folder, max_seq_length=160, do_lower_case=lowercase)
        model = SentenceTransformer(modules=[encoder, *head], device="cpu")
        model.save(folder)
        shutil.rmtree(HERE / kind, ignore_errors=True)
        for file in Path(folder).rglob("*"):
            if file.name in KEPT:
                copy = HERE / kind / file.relative_to(folder)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, copy)
                if file.suffix == ".json":
                    copy.write_text(json.dumps(json.loads(file.read_text())) + "\n")
    return model


def reference(model: SentenceTransformer) -> dict[str, object]:
    vectors = model.encode(TEXTS, batch_size=1)
    return {
        "tokens": sum(int(model.tokenize([text])["attention_mask"].sum()) for text in TEXTS),
        "vectors": [base64.b64encode(vector.astype("<f4").tobytes()).decode() for vector in vectors],
    }


def main() -> None:
    torch.manual_seed(1)
    every_mode = models.Pooling(8, None, True, True, True, True, True, True)
    dense = [models.Dense(8, 12), models.Dense(12, 5, bias=False, activation_function=None), models.Normalize()]
    recorded = {
        "bert": tiny("bert", [models.Pooling(8), models.Normalize()], lowercase=True, intermediate_size=16),
        "roberta": tiny("roberta", [every_mode], intermediate_size=16, hidden_act="gelu_new"),
        "mpnet": tiny("mpnet", [models.Pooling(8)], intermediate_size=16),
        "distilbert": tiny("distilbert", [models.Pooling(8, "cls"), *dense], hidden_dim=16, activation="relu"),
        HUB_MODEL: SentenceTransformer(HUB_MODEL, revision=HUB_REVISION, device="cpu"),
    }
    versions = {library.__name__: library.__version__ for library in (sentence_transformers, transformers, torch)}
    references = {name: reference(model) for name, model in recorded.items()}
    content = {"versions": versions, "hubRevision": HUB_REVISION, "texts": TEXTS, "models": references}
    (HERE / "references.json").write_text(json.dumps(content, indent=2) + "\n")


if __name__ == "__main__":
    main()
