"""Fits a line with federated averaging. Each node reads only its own file."""

import os

import numpy as np
from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import Grid, ServerApp
from flwr.serverapp.strategy import FedAvg


def train(message: Message, context: Context) -> Message:
    x, y = np.loadtxt(str(context.node_config["data"]), delimiter=",", unpack=True)
    inputs = np.column_stack([x, np.ones_like(x)])
    (weights,) = message.content["arrays"].to_numpy_ndarrays()
    for _ in range(200):
        weights = weights - 0.3 * inputs.T @ (inputs @ weights - y) / len(x)
    reply = {"arrays": ArrayRecord([weights]), "metrics": MetricRecord({"num-examples": len(x)})}
    return Message(RecordDict(reply), reply_to=message)


def coordinate(grid: Grid, _: Context) -> None:
    nodes = len(os.environ["ASSAY_NODES"].split())
    strategy = FedAvg(fraction_evaluate=0, min_train_nodes=nodes, min_available_nodes=nodes)
    result = strategy.start(grid, ArrayRecord([np.zeros(2)]), num_rounds=2)
    slope, offset = result.arrays.to_numpy_ndarrays()[0]
    print(f"fitted: y = {slope:.2f} x + {offset:.2f}")


client = ClientApp()
client.train()(train)
server = ServerApp()
server.main()(coordinate)
