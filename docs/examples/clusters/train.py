"""Fits y = 3x + 1 on all nodes. Each has other samples, and all end with the same weights."""

import torch
import torch.distributed as dist

dist.init_process_group("nccl" if torch.cuda.is_available() else "gloo")
rank = dist.get_rank()
device = torch.device(f"cuda:{rank % torch.cuda.device_count()}" if torch.cuda.is_available() else "cpu")
torch.manual_seed(rank)
model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(1, 1).to(device))
optimizer = torch.optim.SGD(model.parameters(), lr=0.1)

for _ in range(60):
    x = torch.randn(32, 1, device=device)
    optimizer.zero_grad()
    torch.nn.functional.mse_loss(model(x), 3 * x + 1 + torch.randn_like(x) / 100).backward()
    optimizer.step()

print(f"rank {rank} of {dist.get_world_size()}: weights {[weight.item() for weight in model.parameters()]}")
dist.destroy_process_group()
