"""check_tokens.py SEED MODEL...: compares cached with whole tokens, for real and made-up tokenizers."""

import random
import sys

import assay_tokens
from assay_tokens import TokenCache, marks_of
from tokenizers import AddedToken, Tokenizer, models, normalizers, pre_tokenizers
from transformers import AutoTokenizer, TokenizersBackend
from vllm.tokenizers.hf import get_cached_tokenizer, maybe_make_thread_pool

SEED = int(sys.argv[1])
TEXTS = 2000
MADE_UP = 1500
AWKWARD = [" ", "  ", "\n", "\r\n", "\t", "'s", "123", "e", "\u0301", "語", "😀"]
AWKWARD += ["<", "|", ">", "\0", "_", "\u00a0", "A"]
# Every mark is a cut, which the usual pieces of 256 characters would make rare.
assay_tokens.PIECE_CHARS_MIN = 1


def differences(tokenizer, marks, rng, count):
    added = [token.content for token in tokenizer.added_tokens_decoder.values()]
    added = rng.sample(added, min(30, len(added))) + marks[:10] * 3
    atoms = added + [half for text in added for half in (text[: len(text) // 2], text[len(text) // 2 :])] + AWKWARD * 3
    cache = TokenCache(tokenizer, marks, 50_000)
    texts = ["".join(rng.choices(atoms, k=20)) for _ in range(count)]
    whole = tokenizer(texts, add_special_tokens=False)["input_ids"]
    pairs = zip(texts, whole, strict=True)
    differing = [text for text, ids in pairs if not cache.encode("a", text) == cache.encode("a", text) == ids]
    assert cache.bytes_used <= 50_000
    return differing


def made_up(added, dropout=None, normalizer=None, pre_tokenizer=None, kind=TokenizersBackend):
    letters = sorted(set("".join(AWKWARD) + "▁ab[]"))
    merges = [(" ", " "), ("1", "2"), ("<", "|"), ("▁", "e"), ("|", ">")]
    vocabulary = {text: number for number, text in enumerate(letters + [a + b for a, b in merges])}
    backend = Tokenizer(models.BPE(vocabulary, merges, dropout=dropout))
    backend.normalizer = normalizer or normalizers.Sequence([])
    backend.pre_tokenizer = pre_tokenizer or pre_tokenizers.Sequence([])
    backend.add_tokens(added)
    return kind(tokenizer_object=backend)


def plain(text, **flags):
    return AddedToken(text, **{"normalized": False, "special": True, **flags})


def random_tokenizer(rng):
    texts = {"".join(rng.choices("<<|>ab _", k=rng.randint(1, 4))) for _ in range(rng.randint(1, 4))}
    flags = ("lstrip", "rstrip", "single_word", "normalized")
    added = [plain(text, **{flag: rng.random() < 0.2 for flag in flags}) for text in sorted(texts) if text.strip()]
    normalizer = rng.choice([None, normalizers.NFC(), normalizers.Prepend("▁"), normalizers.Lowercase()])
    first, always = pre_tokenizers.Metaspace(prepend_scheme="first"), pre_tokenizers.Metaspace(prepend_scheme="always")
    return made_up(added, normalizer=normalizer, pre_tokenizer=rng.choice([None, first, always]))


class Rewriting(TokenizersBackend):
    def _encode_plus(self, text, **options):
        texts = [each + "a" for each in text]
        return super()._encode_plus(texts, **options)


def check_those_that_must_not_be_cached():
    cases = {
        "lstrip": made_up([plain("<a>", lstrip=True)]),
        "single_word": made_up([plain("<a>", single_word=True)]),
        "an overlap": made_up([plain("<a>"), plain("b<")]),
        "a longer token": made_up([plain("<a>"), plain("<a>|", lstrip=True)]),
        "normalized": made_up([plain("<a>", normalized=True)], normalizer=normalizers.Prepend("▁")),
        "dropout": made_up([plain("<a>")], dropout=0.5),
        "a model's own class": made_up([plain("<a>")], kind=Rewriting),
    }
    for name, tokenizer in cases.items():
        assert "<a>" not in marks_of(tokenizer), name
        assert differences(tokenizer, ["<a>"], random.Random(SEED), 300), f"a cache would be exact despite {name}"


def check_scopes():
    tokenizer = made_up([plain("<a>")])
    asked = []
    cache = TokenCache(lambda texts, **options: asked.append(texts) or tokenizer(texts, **options), ["<a>"])
    for scope, text in [("one", "<a>e<a>b"), ("one", "<a>e<a>b<a>A"), ("two", "<a>e<a>b")]:
        cache.encode(scope, text)
    assert asked == [["<a>e", "<a>b"], ["<a>A"], ["<a>e", "<a>b"]], asked
    kept = cache.bytes_used
    assert len(cache.encode("one", "<a>aaaa", 3)) == 3
    assert cache.bytes_used == kept, "a prompt that is too long is kept"


print("seed", SEED)
check_scopes()
check_those_that_must_not_be_cached()
rng = random.Random(SEED)
cached = 0
for _ in range(MADE_UP):
    tokenizer = random_tokenizer(rng)
    if marks := marks_of(tokenizer):
        cached += 1
        differing = differences(tokenizer, marks, rng, 20)
        assert not differing, (tokenizer.backend_tokenizer.get_added_tokens_decoder(), differing[0])
assert cached > MADE_UP // 10
print(f"{cached} of {MADE_UP} made-up tokenizers are cached, without a difference")
for name in sys.argv[2:]:
    tokenizer = maybe_make_thread_pool(get_cached_tokenizer(AutoTokenizer.from_pretrained(name)))
    marks = marks_of(tokenizer)
    differing = differences(tokenizer, marks, rng, TEXTS) if marks else []
    assert not differing, (name, differing[0])
    print(f"{name}: " + (f"cached at {len(marks)} marks, without a difference" if marks else "not cached"))
