// Write the example orders to BigQuery with the Inserter of Google's Go client, under
// `sinkproof serve --tls`. The client has no settings, and retries are its own.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"slices"

	"cloud.google.com/go/bigquery"
)

type order struct {
	ID       string `bigquery:"id"`
	Item     string `bigquery:"item"`
	Quantity int    `bigquery:"quantity"`
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if os.Getenv("SINKPROOF_TLS") == "" {
		log.Fatal("run this under sinkproof serve --tls")
	}
	file, err := os.Open("docs/examples/clients/orders.jsonl")
	must(err)
	var orders []order
	for lines := json.NewDecoder(file); lines.More(); {
		var next order
		must(lines.Decode(&next))
		orders = append(orders, next)
	}
	ctx := context.Background()
	client, err := bigquery.NewClient(ctx, "p")
	must(err)
	inserter := client.Dataset("shop").Table("orders").Inserter()
	for batch := range slices.Chunk(orders, 3) {
		must(inserter.Put(ctx, batch))
	}
}
