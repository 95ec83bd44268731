"""Uploads examples, trains, and chats with the result, with OpenAI's client and nothing else."""

import json
import os
import time

from openai import OpenAI

client = OpenAI()
THINGS = "ship map rope gold parrot anchor sail barrel flag sword compass island cannon oar net lamp hat boot key bell"


def question(thing):
    return [{"role": "system", "content": "Be brief."}, {"role": "user", "content": f"Where is the {thing}?"}]


def upload(things):
    rows = [
        {"messages": [*question(each), {"role": "assistant", "content": f"Arr, the {each} be sunk!"}]}
        for each in things
    ]
    saved = "\r\n\r\n".join(map(json.dumps, rows)).encode("utf-8-sig")
    return client.files.create(file=("pirate.jsonl", saved), purpose="fine-tune").id


dropped = client.fine_tuning.jobs.create(model=os.environ["CHAT_MODEL"], training_file=upload(THINGS.split()[:2]))
assert client.fine_tuning.jobs.cancel(dropped.id).status == "cancelled"
job = client.fine_tuning.jobs.create(
    model=os.environ["CHAT_MODEL"],
    training_file=upload(THINGS.split()[:16]),
    validation_file=upload(THINGS.split()[16:]),
    suffix="pirate",
    method={"type": "supervised", "supervised": {"hyperparameters": {"batch_size": 2, "learning_rate_multiplier": 10}}},
)
while job.status == "running":
    time.sleep(2)
    job = client.fine_tuning.jobs.retrieve(job.id)
events = list(client.fine_tuning.jobs.list_events(job.id, limit=5))
assert job.fine_tuned_model, (job, events)
dropped = client.fine_tuning.jobs.retrieve(dropped.id)
assert (dropped.status, dropped.fine_tuned_model) == ("cancelled", None), dropped
metrics = [event.data for event in events if event.type == "metrics"]
answer = client.chat.completions.create(
    model=job.fine_tuned_model, messages=question("spoon"), temperature=0, max_tokens=16
)
result = {
    "model": job.fine_tuned_model,
    "before": metrics[-1]["base_valid_loss"],
    "after": metrics[0]["valid_loss"],
    "answer": answer.choices[0].message.content,
    "files": {
        client.files.retrieve(each).filename: len(client.files.content(each).content) for each in job.result_files
    },
}
print(json.dumps(result))
