package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MatchingNamesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "parcels; parcels",
        "depot-.*; depot-a depot-b depot-c",
        "^(north|south)\\.scans$; north.scans south.scans",
        "(?i)day_\\d{4,8}(?:-eu)?; day_0000-eu day_1111-eu day_2222-eu",
        "[^a-z]+x|y; 0x y 2x"
      })
  void theNamesDifferWhereThePatternHasAChoice(String pattern, String names) {
    assertEquals(List.of(names.split(" ")), MatchingNames.of(pattern));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "(a", "a b", "(?!a).*", "((a{999}){999}){999}"})
  void aPatternWithoutAnEasyLegalNameGivesNone(String pattern) {
    assertEquals(List.of(), MatchingNames.of(pattern));
  }

  @Test
  void anyTextGivesOnlyLegalNamesThatMatchIt() {
    String[] tokens = "a 1 . \\. \\d [a-c] [^x] ( ) (?: | * + ? {2} { } [ ] \\ ^ $ -".split(" ");
    Random random = new Random(1);
    int names = 0;
    for (int i = 0; i < 5000; i++) {
      StringBuilder pattern = new StringBuilder();
      random.ints(1 + i % 7, 0, tokens.length).forEach(token -> pattern.append(tokens[token]));
      for (String name : MatchingNames.of(pattern.toString())) {
        assertTrue(name.matches(pattern.toString()) && name.matches("[\\w.-]+"), pattern::toString);
        names++;
      }
    }
    assertTrue(names > 1000, "only " + names);
  }
}
