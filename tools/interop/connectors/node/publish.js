// publish.js RECORDS flush|await: publishes each line in batches of five, shuts down and exits.
// With `flush` it relies on Topic.flush(). With `await` it also waits for each message's promise.
'use strict';
const fs = require('node:fs');
const {PubSub} = require('@google-cloud/pubsub');

function fail(error) {
  console.error(error.message);
  process.exit(1);
}

async function main(path, mode) {
  const client = new PubSub({projectId: 'p'});
  const topic = client.topic('orders', {batching: {maxMessages: 5}});
  const lines = fs.readFileSync(path, 'utf8').trimEnd().split('\n');
  const published = lines.map(line => topic.publishMessage({data: Buffer.from(line)}).catch(fail));
  await topic.flush();
  if (mode === 'await') {
    await Promise.all(published);
  }
  await client.close();
  process.exit(0);
}

main(process.argv[2], process.argv[3]).catch(fail);
