"""Wrong: an order whose look-up gets status 503 is acknowledged, and is not published."""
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
    for delivery in pubsub("subscriptions/orders:pull", {"maxMessages": 9}).get("receivedMessages", []):
        rates = http.client.HTTPConnection("rates.example", timeout=100)
        rates.request("GET", "/today")
        if rates.getresponse().status != 503:
            pubsub("topics/priced:publish", {"messages": [{"data": delivery["message"].get("data") or "e30="}]})
        pubsub("subscriptions/orders:acknowledge", {"ackIds": [delivery["ackId"]]})
