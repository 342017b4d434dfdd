import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/**
 * Kafka's own admin client, consumer and producer for the tests. Starting a JVM takes seconds, so one process serves
 * all requests: it reads a JSON object from each line, and answers with {"result": ...} or {"error": ...}.
 */
public class KafkaTool {
  private final Map<String, Object> settings;
  private Admin admin;

  KafkaTool(String servers) {
    settings = Map.of("bootstrap.servers", servers);
  }

  public static void main(String[] arguments) throws Exception {
    var tool = new KafkaTool(arguments[0]);
    var json = new ObjectMapper();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      Map<String, Object> response;
      try {
        response = Collections.singletonMap("result", tool.run(json.readTree(line)));
      } catch (Exception error) {
        response = Map.of("error", error.toString());
      }
      System.out.println(json.writeValueAsString(response));
    }
    System.exit(0);
  }

  Object run(JsonNode request) throws Exception {
    String topic = request.path("topic").asText();
    return switch (request.get("command").asText()) {
      case "format" -> kafka.tools.StorageTool.execute(texts(request.get("arguments")), System.err);
      case "brokers" -> admin().describeCluster().nodes().get().stream().map(Node::id).sorted().toList();
      case "create" -> admin().createTopics(List.of(newTopic(topic, request))).all().get();
      case "delete" -> admin().deleteTopics(List.of(topic)).all().get();
      case "grow" -> grow(topic, request.get("partitions").asInt());
      case "configure" -> configure(topic, request.get("name").asText(), request.get("value").asText());
      case "describe" -> describe(topic);
      case "forbid" -> admin().createAcls(List.of(denial(topic))).all().get();
      case "permit" -> admin().deleteAcls(List.of(denial(topic).toFilter())).all().get().size();
      case "quota" -> quota(request.get("user").asText(), request.get("bytes_per_second"));
      case "read" -> read(topic);
      case "produce" -> produce(topic, texts(request.get("keys")));
      default -> throw new IllegalArgumentException("unknown command");
    };
  }

  Admin admin() {
    if (admin == null) admin = Admin.create(settings);
    return admin;
  }

  static String[] texts(JsonNode array) {
    return new ObjectMapper().convertValue(array, String[].class);
  }

  static NewTopic newTopic(String name, JsonNode request) {
    var replicas = new HashMap<Integer, List<Integer>>();
    for (JsonNode brokers : request.get("replicas"))
      replicas.put(replicas.size(), Arrays.stream(texts(brokers)).map(Integer::valueOf).toList());
    var config = new HashMap<String, String>();
    request.get("config").properties().forEach(entry -> config.put(entry.getKey(), entry.getValue().asText()));
    return new NewTopic(name, replicas).configs(config);
  }

  Object grow(String topic, int partitions) throws Exception {
    return admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all().get();
  }

  Object configure(String topic, String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  List<TopicPartitionInfo> partitions(String topic) throws Exception {
    return admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  Object describe(String topic) throws Exception {
    return partitions(topic).stream()
        .map(one -> Map.of("leader", one.leader() == null ? -1 : one.leader().id(), "in_sync", one.isr().size()))
        .toList();
  }

  static AclBinding denial(String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY));
  }

  Object quota(String user, JsonNode rate) throws Exception {
    var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user));
    var change = new ClientQuotaAlteration.Op("producer_byte_rate", rate.isNull() ? null : rate.asDouble());
    return admin().alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(change)))).all().get();
  }

  /** All records of the partitions that have a leader. */
  Object read(String topic) throws Exception {
    var readable = partitions(topic).stream()
        .filter(one -> one.leader() != null)
        .map(one -> new TopicPartition(topic, one.partition()))
        .toList();
    var all = new HashMap<>(settings);
    all.put("fetch.max.wait.ms", 20);
    var records = new ArrayList<Object>();
    try (var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(readable);
      consumer.seekToBeginning(readable);
      var ends = consumer.endOffsets(readable);
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (readable.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
        if (System.nanoTime() > deadline) throw new IllegalStateException("timed out reading " + topic);
        consumer.poll(Duration.ofMillis(200)).forEach(record -> records.add(fields(record)));
      }
    }
    return records;
  }

  static Object fields(ConsumerRecord<String, String> record) {
    var headers = new HashMap<String, String>();
    record.headers().forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
    return Arrays.asList(record.partition(), record.key(), record.value(), record.timestamp(), headers);
  }

  /** Returns the partition of each key. */
  Object produce(String topic, String[] keys) throws Exception {
    var sent = new HashMap<String, Future<RecordMetadata>>();
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String key : keys) sent.put(key, producer.send(new ProducerRecord<>(topic, key, "")));
    }
    var partitions = new HashMap<String, Integer>();
    for (String key : keys) partitions.put(key, sent.get(key).get().partition());
    return partitions;
  }
}
