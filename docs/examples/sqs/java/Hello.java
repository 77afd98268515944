import software.amazon.awssdk.services.sqs.SqsClient;

void main() {
    try (var sqs = SqsClient.create()) {
        var url = sqs.createQueue(request -> request.queueName("orders")).queueUrl();
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("Hello from Java"));

        var response = sqs.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(20));
        for (var message : response.messages()) {
            IO.println("Received: " + message.body());
            sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(message.receiptHandle()));
        }
    }
}
