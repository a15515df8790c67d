"""Send five tasks through Celery's Pub/Sub transport and its default exchange, and exit.

Usage: celery_default.py [SECONDS], which is how long to wait before the application is closed.
"""

import sys
import time

from celery import Celery

with Celery(broker="gcpubsub://projects/p") as app:
    for number in range(1, 6):
        app.send_task("ship", task_id=f"order-{number}", ignore_result=True)
    time.sleep(float(sys.argv[1]) if len(sys.argv) > 1 else 0)
