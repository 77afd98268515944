import com.qcloud.cmq.Account;

void main() throws Exception {
    var env = System.getenv();
    var host = env.getOrDefault("QUORUMMQ_HOST", "127.0.0.1");
    var port = env.getOrDefault("QUORUMMQ_CMQ_PORT", "8080");
    var account = new Account(
            "http://" + host + ":" + port, env.get("QUORUMMQ_SECRET_ID"), env.get("QUORUMMQ_SECRET_KEY"));

    var queue = account.getQueue("orders");
    queue.send("Hello from the CMQ SDK"); // Returns when the message is stored.

    var message = queue.receiveMessage();
    IO.println("Received: " + message.msgBody);
    queue.deleteMessage(message.receiptHandle); // Without this, the message is redelivered.
}
