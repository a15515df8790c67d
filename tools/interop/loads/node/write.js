// Write the example orders to BigQuery with Google's Node client, under `sinkproof serve`.
// Retries are the library's own.
const fs = require('node:fs');
const {BigQuery} = require('@google-cloud/bigquery');

const FILE = 'docs/examples/clients/orders.jsonl';
const schema = 'id:string,item:string,quantity:integer';

async function main() {
  if (!process.env.SINKPROOF_ENDPOINT) throw new Error('run this under sinkproof serve');
  const client = new BigQuery({projectId: 'p'});
  await client.createDataset('shop').catch(() => {});
  const table = client.dataset('shop').table('orders');
  await table.get({autoCreate: true, schema});
  const orders = fs.readFileSync(FILE, 'utf8').trim().split('\n').map(JSON.parse);
  for (let start = 0; start < orders.length; start += 3) {
    await table.insert(orders.slice(start, start + 3));
  }
  const [rows] = await client.query('SELECT COUNT(*) AS n FROM shop.orders');
  console.log(`the table has ${rows[0].n} rows`);
}

main();
