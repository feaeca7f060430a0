import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends numbered messages to a new topic until a line arrives on standard input, and then reads the
 * topic. Prints "acknowledged N" and "read N".
 */
public class Messages {
  private static final TopicPartition PARTITION = new TopicPartition("numbers", 0);

  public static void main(String[] arguments) throws Exception {
    Map<String, Object> brokers = Map.of("bootstrap.servers", arguments[0]);
    try (var admin = Admin.create(brokers)) {
      admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 2))).all().get();
    }
    // By default, a producer is idempotent and waits for all replicas that are in sync.
    try (var producer = new KafkaProducer<>(brokers, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; System.in.available() == 0; number++) {
        producer.send(new ProducerRecord<>(PARTITION.topic(), String.valueOf(number))).get();
        System.out.println("acknowledged " + number);
      }
    }
    try (var consumer = new KafkaConsumer<>(brokers, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      while (consumer.position(PARTITION) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) System.out.println("read " + record.value());
      }
    }
  }
}
