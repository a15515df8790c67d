// Write the example orders to BigQuery with Google's Go client, under `sinkproof serve`.
// Usage: write insert|load. Retries are the library's own.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"cloud.google.com/go/bigquery"
	"google.golang.org/api/googleapi"
	"google.golang.org/api/option"
)

type order struct {
	ID       string `json:"id" bigquery:"id"`
	Item     string `json:"item" bigquery:"item"`
	Quantity int64  `json:"quantity" bigquery:"quantity"`
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func isConflict(err error) bool {
	var status *googleapi.Error
	return errors.As(err, &status) && status.Code == http.StatusConflict
}

func insert(ctx context.Context, table *bigquery.Table, lines []byte) {
	var orders []order
	for decoder := json.NewDecoder(bytes.NewReader(lines)); decoder.More(); {
		orders = append(orders, order{})
		must(decoder.Decode(&orders[len(orders)-1]))
	}
	for start := 0; start < len(orders); start += 3 {
		for batch := orders[start : start+3]; len(batch) > 0; {
			var failed bigquery.PutMultiError
			if err := table.Inserter().Put(ctx, batch); !errors.As(err, &failed) {
				must(err)
			}
			var again []order
			for _, row := range failed {
				again = append(again, batch[row.RowIndex])
			}
			batch = again
		}
	}
}

// A new job id is taken only after a job is known to have failed.
func load(ctx context.Context, client *bigquery.Client, table *bigquery.Table, lines []byte) {
	for failures, tries := 0, 0; tries < 20; tries++ {
		source := bigquery.NewReaderSource(bytes.NewReader(lines))
		source.SourceFormat = bigquery.JSON
		loader := table.LoaderFrom(source)
		loader.JobID = fmt.Sprint("load-", failures)
		job, err := loader.Run(ctx)
		if isConflict(err) {
			job, err = client.JobFromID(ctx, loader.JobID)
		}
		if err != nil {
			continue
		}
		if status, err := job.Wait(ctx); err == nil && status.Err() == nil {
			return
		} else if err == nil {
			failures++
		}
	}
	log.Fatal("the load failed too often")
}

func main() {
	ctx := context.Background()
	endpoint := os.Getenv("SINKPROOF_ENDPOINT")
	if endpoint == "" {
		log.Fatal("run this under sinkproof serve")
	}
	client, err := bigquery.NewClient(ctx, "p",
		option.WithEndpoint("http://"+endpoint+"/bigquery/v2/"), option.WithoutAuthentication())
	must(err)
	lines, err := os.ReadFile("docs/examples/clients/orders.jsonl")
	must(err)
	schema, err := bigquery.InferSchema(order{})
	must(err)
	table := client.Dataset("shop").Table("orders")
	for tries := 0; tries < 8; tries++ {
		if err = table.Create(ctx, &bigquery.TableMetadata{Schema: schema}); err == nil || isConflict(err) {
			break
		}
	}
	if os.Args[1] == "insert" {
		insert(ctx, table, lines)
	} else {
		load(ctx, client, table, lines)
	}
}
