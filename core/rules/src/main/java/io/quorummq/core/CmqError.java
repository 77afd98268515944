/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * The errors that a CMQ caller can receive. Each has the code, module code (a more specific second number) and text of
 * CMQ's error table. The texts keep CMQ's spelling mistakes because applications match on them.
 */
public enum CmqError {
    SUCCESS(0, 0, ""),
    INVALID_PARAMETERS(4000, 10000, "invalid request parameters"),
    LACKS_PARAMETERS(4000, 10010, "lacked of required parameters"),
    QUEUE_NAME_FORMAT(4000, 10020, "queue name format error"),
    PARAMETERS_ERROR(4000, 10110, "request parameters error"),
    EMPTY_BODY(4000, 10120, "message body can't be empty"),
    UNKNOWN_ACTION(4000, 10430, "action name %s is not existed"),
    PARAMETER_KEY_FORMAT(4000, 10310, "error: parameter %s key format error"),
    NO_SUCH_PARAMETER(4000, 10320, "no such parameter %s"),
    NOT_REPEATABLE(4000, 10330, "parameter %s is NOT a repeatable parameter"),
    OUT_OF_RANGE(4000, 10350, "parameter %s value or length is out of range"),
    WRONG_TYPE(4000, 10360, "parameter %s error type"),
    BATCH_SIZE(4000, 10370, "%s parameter batch size is out of range"),
    NOT_CONSECUTIVE(4000, 10380, "%s parameter is not consequent"),
    MISSING_PARAMETER(4000, 10390, "lacked of required parameter %s"),
    HTTP_METHOD(4000, 10410, "unexpected http %s only GET or POST is supported"),
    CANNOT_PARSE(4000, 10420, "cannot parse %s, or request size is more than 1MB"),
    SECRET_ID_FORMAT(4000, 10450, "secret id dosen't begin with AKID"),
    NO_PERMISSION(4000, 10461, "no cam authentication"),
    RECEIPT_HANDLE_FORMAT(4000, 10470, "receiptHandle error"),
    TOO_MANY_FILTER_TAGS(4000, 10490, "number of filterTag has reached the limit"),
    ENDPOINT_FORMAT(4000, 10500, "endpoint format error"),
    PROTOCOL(4000, 10510, "protocol format error"),
    NOTIFY_STRATEGY(4000, 10520, "notifyStrategy format error"),
    NOTIFY_CONTENT_FORMAT(4000, 10530, "notifyContentFormat format error"),
    TOPIC_HAS_SUBSCRIPTIONS(4000, 10540, "topic has subscription, can not be deleted"),
    SUBSCRIPTION_NOT_FOUND(4000, 10560, "subscription is not existed"),
    SUBSCRIPTION_NAME_FORMAT(4000, 10580, "subscription name format error"),
    TOPIC_NAME_FORMAT(4000, 10590, "topic name format error"),
    ILLEGAL_ENDPOINT(4000, 10630, "illegal endpoint"),
    QUEUE_TAKES_SIMPLIFIED(4000, 10640, "notifyContentFormat must be SIMPLIFIED if protocol is queue"),
    REWIND_TIME(4000, 10680, "invalid rewind time, you can get the vaild range of that via GetQueueAttributes"),
    TOO_MANY_BINDING_KEYS(4000, 10680, "too many bindingKey"),
    TOO_MANY_DOTS(4000, 10691, "number of dots in the key is out of range"),
    DELAY_OUT_OF_RANGE(4000, 10692, "delay seconds is out of range"),
    REWIND_OVER_RETENTION(4000, 10700, "rewindSeconds cannot be greater than msgRetentionSeconds"),
    LACKS_ROUTING_KEY(4000, 10700, "parameters lack of routingKey"),
    DEAD_LETTER_NOT_JSON(4000, 10710, "deadLetterPolicy must be a json string"),
    LACKS_BINDING_KEY(4000, 10710, "lack of bindingKey"),
    TAGS(4000, 10720, "msgTag format error"),
    DEAD_LETTER_PARAMETERS(4000, 10720, "deadLetterPolicy params error,please check it"),
    DEAD_LETTER_QUEUE_NOT_FOUND(4000, 10730, "deadLetter queue not exist"),
    DEAD_LETTER_NESTED(4000, 10740, "deadLetter queue is not allowed to nest"),
    DEAD_LETTER_TARGET_IN_USE(4000, 10750, "it is not allowed to be deleted when the queue is dead letter queue"),
    DEAD_LETTER_LACKS_QUEUE(4000, 10760, "the deadLetterPolicy must has deadLetterQueue member, only be a string"),
    DEAD_LETTER_LACKS_POLICY(4000, 10770, "the deadLetterPolicy must has policy member , only set 0 or 1"),
    DEAD_LETTER_TOO_MANY_SOURCES(4000, 10780, "the deadLetter Queue bind too many times"),
    NO_DEAD_LETTER_QUEUE(4000, 11402, "the queue has no dead-letter queue, so the message remains leased"),
    AUTHENTICATION_FAILED(4100, 10030, "authentication failed"),
    SECRET_ID_UNKNOWN(4100, 10270, "secret id is not existed"),
    MESSAGE_TOO_LARGE(4400, 10230, "exceed maximum message size"),
    TOO_MANY_MESSAGES(4410, 10240, "reach maximum retention number of message"),
    DEAD_LETTER_REJECTED(4410, 11403, "the dead-letter queue did not accept the message, so it remains leased"),
    THROTTLED(4420, 10250, "qps throttling"),
    RECEIPT_HANDLE_INVALID(4430, 10260, "receipt handle is invalid"),
    QUEUE_NOT_FOUND(4440, 10100, "queue is not existed, or deleted"),
    TOPIC_NOT_FOUND(4440, 10600, "topic is not existed, or deleted"),
    TOO_MANY_QUEUES(4450, 10220, "number of queues has reached the limit"),
    TOO_MANY_TOPICS(4450, 10610, "number of topics has reached the limit"),
    QUEUE_EXISTS(4460, 10210, "queue is already existed,case insensitive"),
    TOPIC_EXISTS(4460, 10550, "topic is already existed"),
    BATCH_TOO_LARGE(4470, 10300, "total message size exceed 1MB"),
    INTERFACE_FREQUENCY(4480, 10460, "exceed interface frequency limit, please slow down"),
    SUBSCRIPTION_EXISTS(4490, 10470, "subscribtion is already existed"),
    MESSAGE_ID_INVALID(4490, 10770, "message id is invalid"),
    OPERATION_NOT_ALLOWED(4490, 10780, "message operation is not allowed"),
    NO_TRANSACTIONS(4490, 10790, "transaction message is not supported"),
    TOO_MANY_SUBSCRIPTIONS(4500, 10480, "number of subscription has reached the limit"),
    ENDPOINT_HAS_BLANKS(4510, 10570, "url connot contain any blank characters"),
    INTERNAL_ERROR(6000, 10050, "server internal error"),
    SEND_FAILED(6000, 10090, "send message failed"),
    RECEIVE_FAILED(6000, 10130, "recieve message failed"),
    DELETE_MESSAGE_FAILED(6000, 10140, "delete message failed"),
    GET_ATTRIBUTES_FAILED(6000, 10160, "get queue attributes failed"),
    SET_ATTRIBUTES_FAILED(6000, 10170, "set queue attributes failed"),
    DELETE_QUEUE_FAILED(6000, 10180, "delete queue failed"),
    LIST_QUEUE_FAILED(6000, 10190, "list queue failed"),
    PARTIAL_DELETE(6010, 10150, "delete message partially failed"),
    SOME_HANDLES_INVALID(6010, 11400, "some receipt handles are invalid"),
    DELETE_FAILED(6020, 10290, "batch delete message failed"),
    ALL_HANDLES_INVALID(6020, 11401, "all receipt handles are invalid"),
    NO_SUBSCRIPTION(6030, 10650, "topic has no subscription"),
    NOBODY_MATCHES(6030, 10730, "no bindingKey or filterTag matches the routingKey or msgTag"),
    QUEUE_NAME_IN_RELEASE(
            6040,
            10660,
            "it will take some time to release resources of previous queue before you create a new one with the same name, please try later"),
    CONFIRMATION_FAILED(6040, 10750, "transaction confirmation failed"),
    REWIND_OFF(6050, 10670, "your queue cannot be rewinded"),
    TOO_MANY_INACTIVE(6070, 10690, "too many unacked(inactive) messages or delayed messages"),
    NO_MESSAGE(7000, 10200, "no message");

    private static final int SHOWN_LENGTH_MAX = 80;

    private final int code;
    private final int moduleCode;
    private final String text;

    CmqError(int code, int moduleCode, String text) {
        this.code = code;
        this.moduleCode = moduleCode;
        this.text = text;
    }

    /** Returns the {@code code} member of the response. */
    public int code() {
        return code;
    }

    /** Returns the module code, which appears in parentheses at the start of the {@code message} member. */
    public int moduleCode() {
        return moduleCode;
    }

    /** Returns CMQ's text, which may have the placeholder {@code %s} for a name. */
    public String text() {
        return text;
    }

    /** Returns whether a response code means that the caller was throttled and may retry. */
    public static boolean isThrottling(int code) {
        return code == THROTTLED.code || code == INTERFACE_FREQUENCY.code;
    }

    /** Creates an exception with CMQ's unmodified text. Use this for texts that have no parameter placeholder. */
    public CmqException exception() {
        return create(text, "", "", "");
    }

    /**
     * Creates an exception for an invalid parameter. The parameter name replaces the text's placeholder, if there is
     * one. The name and value are appended, so that CMQ's text remains a prefix of the message.
     */
    public CmqException because(String parameter, Object value) {
        return because(parameter, value, "");
    }

    /** Creates an exception like {@link #because(String, Object)} that also lists the allowed values. */
    public CmqException because(String parameter, Object value, String allowed) {
        var finding = "=" + shortened(value);
        var explanation = parameter + finding + (allowed.isEmpty() ? "" : ErrorDetails.ALLOWED + allowed);
        return create(text.formatted(parameter) + " (" + explanation + ")", parameter, finding, allowed);
    }

    /**
     * Creates an exception whose text is followed by an explanation from the broker. The explanation is not truncated.
     */
    public CmqException explained(String explanation) {
        return create(text + " (" + explanation + ")", "", explanation, "");
    }

    /** Creates an exception whose text includes a name, such as that of a missing parameter. */
    public CmqException naming(String name) {
        var shown = shortened(name);
        return text.contains("%s") ? create(text.formatted(shown), shown, "", "") : explained(shown);
    }

    private CmqException create(String whole, String parameter, String finding, String rule) {
        return new CmqException(new ErrorDetails(this, ErrorKind.OTHER, whole, parameter, finding, rule));
    }

    private static String shortened(Object value) {
        var text = String.valueOf(value);
        var shown = new StringBuilder(Math.min(text.length(), SHOWN_LENGTH_MAX) + 1);
        for (var i = 0; i < text.length() && i < SHOWN_LENGTH_MAX; i++) {
            shown.append(Character.isISOControl(text.charAt(i)) ? '?' : text.charAt(i));
        }
        return text.length() <= SHOWN_LENGTH_MAX
                ? shown.toString()
                : shown.append('…').toString();
    }
}
