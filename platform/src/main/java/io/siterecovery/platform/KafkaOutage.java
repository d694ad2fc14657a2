package io.siterecovery.platform;

/**
 * An outage of Kafka, as this process sees it.
 *
 * @param reason the most recent failure, as shown to users
 * @param ended the brokers are back, but so recently that other clients may still be reconnecting
 */
public record KafkaOutage(String reason, boolean ended) {}
