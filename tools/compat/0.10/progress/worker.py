"""It exits at an order that the topic rejects, so the rest of that batch is never published."""
import http.client
import json
import ssl

TRUST = ssl.create_default_context()


def pubsub(path, body):
    connection = http.client.HTTPSConnection("pubsub.googleapis.com", timeout=30, context=TRUST)
    connection.request("POST", "/v1/projects/p/" + path, json.dumps(body))
    response = connection.getresponse()
    assert response.status == 200
    return json.load(response)


while True:
    if batch := pubsub("subscriptions/orders:pull", {"maxMessages": 20}).get("receivedMessages"):
        pubsub("topics/priced:publish", {"messages": [{"data": each["message"].get("data") or "e30="} for each in batch]})
        pubsub("subscriptions/orders:acknowledge", {"ackIds": [each["ackId"] for each in batch]})
