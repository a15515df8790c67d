package io.sinkproof.connect;

import io.sinkproof.ConnectorUnderTest;
import io.sinkproof.Setup;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A connector that a class of the user's describes. */
record ClassSubject(ConnectorUnderTest user, Map<String, Object> declared, Flags flags)
    implements Subject {
  static ClassSubject load(String name, Flags flags) throws Refusal {
    try {
      if (Class.forName(name).getConstructor().newInstance() instanceof ConnectorUnderTest user) {
        return new ClassSubject(user, user.contract().toMap(), flags);
      }
      throw new Refusal(name + " does not implement io.sinkproof.ConnectorUnderTest");
    } catch (ClassNotFoundException e) {
      throw new Refusal(
          "%s is no class on --classpath, and no file that ends in .json, .properties or .yaml"
              .formatted(name));
    } catch (ReflectiveOperationException e) {
      throw new Refusal(name + " needs a public constructor without arguments that succeeds: " + e);
    }
  }

  @Override
  public String name() {
    return user.getClass().getSimpleName();
  }

  @Override
  public Map<String, String> config() throws Refusal {
    return config(new Setup(UNSERVED_ENDPOINT, user.contract().defaults()));
  }

  @Override
  public Map<String, String> config(Setup setup) throws Refusal {
    Map<String, String> config = new TreeMap<>(user.config(setup));
    if (!config.containsKey("connector.class")) {
      throw new Refusal("its method config returns no connector.class");
    }
    config.putIfAbsent("name", name());
    return config;
  }

  @Override
  public Shape shape() throws Refusal {
    TransformNeeds needs = new TransformNeeds(config());
    List<?> rows = (List<?>) declared.getOrDefault("rows", List.of());
    Map<String, Object> sample = rows.isEmpty() ? Map.of() : Json.parseObject("" + rows.get(0));
    List<String> key = List.of(declared.get("key").toString().split("[=,]")[0]);
    Shape.KeyForm form = needs.keyForm == null ? Shape.KeyForm.PLAIN : needs.keyForm;
    return new Shape(sample, false, key, form, "", FieldType.given(flags), List.of());
  }

  /** The contract may be that of the first topic alone, unless the user has named them. */
  @Override
  public Plan plan(Transforms transforms, List<String> topics, Consumer<String> cautions)
      throws Refusal {
    for (String key : List.of("order_by", "committer")) {
      if (declared.containsKey(key)) {
        String method = key.equals("order_by") ? "orderBy" : "buildSendsRequests";
        throw new Refusal("Contract." + method + " is not supported for a connector");
      }
    }
    int count = flags.defined().containsKey("TOPIC") ? Math.min(topics.size(), Topics.MAX) : 1;
    return new Plan(declared, new Topics(topics.subList(0, count)), transforms.style(), 0);
  }
}
