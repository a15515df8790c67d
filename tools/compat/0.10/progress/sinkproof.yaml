checks:
  worker:
    command: python3 worker.py
    records: orders.jsonl
    require: [latest, progress]
