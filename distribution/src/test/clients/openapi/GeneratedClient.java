/* SPDX-License-Identifier: Apache-2.0 */
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.LeasesApi;
import org.openapitools.client.api.MessagesApi;
import org.openapitools.client.api.QueuesApi;
import org.openapitools.client.model.NewMessage;
import org.openapitools.client.model.QueueAttributes;
import org.openapitools.client.model.SendRequest;

/** Uses the classes that OpenAPI Generator creates from the node's document. Arguments: base URL, id and key. */
public final class GeneratedClient {
    private static final String QUEUE = "com.acme.generated";

    public static void main(String[] arguments) throws Exception {
        var login = (arguments[1] + ":" + arguments[2]).getBytes(StandardCharsets.UTF_8);
        var client = new ApiClient();
        client.updateBaseUri(arguments[0]);
        client.setRequestInterceptor(request ->
                request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login)));
        var queues = new QueuesApi(client);
        var messages = new MessagesApi(client);
        var leases = new LeasesApi(client);

        queues.createQueue(QUEUE, null, new QueueAttributes().visibilityTimeout(60));
        var message = new NewMessage().body("hello").correlationId("4711").putPropertiesItem("items", 3);
        var sent = messages.send(QUEUE, new SendRequest().addMessagesItem(message), null);

        var received = messages.receive(QUEUE, 1, 10, null, null).getMessages().get(0);
        System.out.println("received " + received.getBody() + " " + received.getCorrelationId() + " "
                + received.getProperties() + ", same id: " + sent.getIds().contains(received.getId()));

        var extended = leases.extendLease(QUEUE, received.getReceiptHandle(), 3600, null);
        System.out.println("extended: " + (extended.getLeaseExpireTime() > received.getLeaseExpireTime() + 3000));

        leases.deleteMessage(QUEUE, received.getReceiptHandle(), null);
        var queue = queues.getQueue(QUEUE, null);
        System.out.println("left: " + (queue.getVisibleMessages() + queue.getLeasedMessages()));
        try {
            leases.deleteMessage(QUEUE, received.getReceiptHandle(), null);
        } catch (ApiException e) {
            System.out.println("second delete: " + e.getCode());
        }

        // This library would serialize a raw body as JSON if the document declared it as anything but a string.
        var type = "application/json";
        messages.sendRaw(
                QUEUE,
                "{\"a\": 1}",
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                type,
                null,
                null,
                null,
                null,
                null,
                null);
        var binary = new NewMessage().body("/wA=").bodyEncoding(NewMessage.BodyEncodingEnum.BASE64);
        messages.send(QUEUE, new SendRequest().addMessagesItem(binary), null);
        for (var i = 0; i < 2; i++) {
            var next = messages.receive(QUEUE, 1, 10, null, null).getMessages().get(0);
            System.out.println("received " + next.getBody());
        }
    }
}
