import { SQS } from '@aws-sdk/client-sqs';

const sqs = new SQS();
const { QueueUrl } = await sqs.createQueue({ QueueName: 'orders' });
await sqs.sendMessage({ QueueUrl, MessageBody: 'Hello from Node.js' });

const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 });
for (const { Body, ReceiptHandle } of Messages) {
  console.log(`Received: ${Body}`);
  await sqs.deleteMessage({ QueueUrl, ReceiptHandle });
}
