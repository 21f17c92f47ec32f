#!/bin/sh
# Searches scenario.yaml on Slurm, prints the merged report, and exits with its code. Run it with
# `sh slurm.sh` in your project, on a file system that the compute nodes share.
set -eu
export SCENARIO="${SCENARIO:-scenario.yaml}" SEEDS="${SEEDS:-3000}" SHARDS="${SHARDS:-3}"

# A new directory keeps the shards of earlier searches out of the merge.
RESULTS=$(mktemp -d search-XXXXXX)
export RESULTS
echo "Writing the results to $RESULTS" >&2

shards=$(sbatch --parsable --job-name=search-shards --array="1-$SHARDS" \
  --cpus-per-task=2 --mem=2G --output="$RESULTS/%a.log" <<'END'
#!/bin/sh
exec node_modules/.bin/ringsim search "$SCENARIO" --faults --seeds "$SEEDS" \
  --jobs "$SLURM_CPUS_PER_TASK" --shard "$SLURM_ARRAY_TASK_ID/$SHARDS" \
  --no-shrink --out "$RESULTS/shards/$SLURM_ARRAY_TASK_ID.json"
END
)

# A shard that finds a failure exits with code 1, so `afterok` would never start the merge.
code=0
sbatch --wait --job-name=search-merge --dependency="afterany:${shards%;*}" \
  --mem=2G --output="$RESULTS/report.log" >&2 <<'END' || code=$?
#!/bin/sh
exec node_modules/.bin/ringsim search --merge "$RESULTS"/shards/*.json
END
cat "$RESULTS/report.log"
exit $code
