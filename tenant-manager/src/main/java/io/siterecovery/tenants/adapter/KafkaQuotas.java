package io.siterecovery.tenants.adapter;

import io.siterecovery.tenants.core.KafkaResources.Quota;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/** Manages the per-user byte rate and request quotas on the brokers. */
record KafkaQuotas(Admin admin, KafkaAdminCalls answers) {

  private static final String PRODUCED = "producer_byte_rate";
  private static final String CONSUMED = "consumer_byte_rate";
  private static final String REQUESTS = "request_percentage";

  /** Updates any quotas that differ from the desired ones. */
  void ensure(List<Quota> wanted) {
    List<ClientQuotaAlteration> missing = new ArrayList<>();
    for (Quota quota : wanted) {
      ClientQuotaEntity user = user(quota.user());
      Map<String, Double> present =
          answers
              .of(
                  admin
                      .describeClientQuotas(
                          ClientQuotaFilter.containsOnly(
                              List.of(
                                  ClientQuotaFilterComponent.ofEntity(
                                      ClientQuotaEntity.USER, quota.user()))))
                      .entities())
              .getOrDefault(user, Map.of());
      if (!present.equals(rates(quota))) {
        Map<String, Double> limits = rates(quota);
        missing.add(
            new ClientQuotaAlteration(
                user,
                Stream.of(PRODUCED, CONSUMED, REQUESTS)
                    .filter(key -> present.containsKey(key) || limits.containsKey(key))
                    .map(key -> new ClientQuotaAlteration.Op(key, limits.get(key)))
                    .toList()));
      }
    }
    if (!missing.isEmpty()) {
      answers.of(admin.alterClientQuotas(missing).all());
    }
  }

  private static Map<String, Double> rates(Quota quota) {
    Map<String, Double> rates = new LinkedHashMap<>();
    if (quota.producedBytes() > 0) {
      rates.put(PRODUCED, (double) quota.producedBytes());
    }
    if (quota.consumedBytes() > 0) {
      rates.put(CONSUMED, (double) quota.consumedBytes());
    }
    if (quota.requestPercent() > 0) {
      rates.put(REQUESTS, (double) quota.requestPercent());
    }
    return rates;
  }

  /** The users with this prefix that have a quota. */
  Set<String> users(String prefix) {
    Set<String> found = new HashSet<>();
    answers
        .of(
            admin
                .describeClientQuotas(
                    ClientQuotaFilter.contains(
                        List.of(ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.USER))))
                .entities())
        .keySet()
        .forEach(entity -> {
          String name = entity.entries().get(ClientQuotaEntity.USER);
          if (name != null && name.startsWith(prefix)) {
            found.add(name);
          }
        });
    return found;
  }

  /** Returns the users whose quotas were removed. */
  Set<String> remove(String prefix) {
    Set<String> users = users(prefix);
    List<ClientQuotaAlteration> removals =
        users.stream()
            .map(user ->
                new ClientQuotaAlteration(
                    user(user),
                    List.of(
                        new ClientQuotaAlteration.Op(PRODUCED, null),
                        new ClientQuotaAlteration.Op(CONSUMED, null),
                        new ClientQuotaAlteration.Op(REQUESTS, null))))
            .toList();
    if (!removals.isEmpty()) {
      answers.of(admin.alterClientQuotas(removals).all());
    }
    return users;
  }

  private static ClientQuotaEntity user(String name) {
    return new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name));
  }
}
