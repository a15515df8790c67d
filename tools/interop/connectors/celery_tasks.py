"""Send twelve tasks through Celery's Pub/Sub transport, close the application and exit."""

from celery import Celery
from kombu import Exchange, Queue

with Celery(broker="gcpubsub://projects/p") as app:
    app.conf.task_queues = [Queue("celery", Exchange("celery", type="fanout"))]
    for number in range(1, 13):
        app.send_task("ship", task_id=f"order-{number}", ignore_result=True)
