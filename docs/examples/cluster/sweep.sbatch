#!/bin/sh
# One sweep over a Slurm job array. Submit it from a directory that all nodes share:
#
#     job=$(sbatch --parsable sweep.sbatch run orders.json --seeds 1-100000000)
#     sbatch --dependency=afterany:$job --wrap "sinkproof merge sweep-$job/*.json"
#
# `check orders_sink.py --seeds 1-100000` works in the place of `run ...`, and so does a Java sink.
#
#SBATCH --job-name=sinkproof
#SBATCH --array=0-7
#SBATCH --cpus-per-task=1
#SBATCH --requeue
#SBATCH --open-mode=append
set -eu

results=sweep-$SLURM_ARRAY_JOB_ID
mkdir -p "$results"
exec sinkproof "$@" --shard auto --jobs "$SLURM_CPUS_PER_TASK" \
    --json "$results/$SLURM_ARRAY_TASK_ID.json" --out "$results/failures-$SLURM_ARRAY_TASK_ID"
