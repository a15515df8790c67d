"""Seeded scripts of statements for three sessions.

A line has tab-separated fields: a session, a mode, SQL with ? for parameters, and the parameters.
The modes are `one`, `batch` (the parameters of several executions) and `copy` (lines, with | for a
tab). A parameter is a letter for its type and a text, or - for NULL.
"""

import random
import uuid
from collections.abc import Iterator

SESSIONS = 3
TABLES = [
    "CREATE TABLE t (k int PRIMARY KEY, v bigint NOT NULL CHECK (v >= 0), u varchar(3) UNIQUE)",
    "CREATE TABLE log (k int, note text DEFAULT 'none')",
    ("CREATE TABLE typed (k int PRIMARY KEY, f float8, n numeric(8, 2), b boolean, s text,"
    " at timestamptz, y bytea, id uuid)"),
]
UPSERT = "INSERT INTO t VALUES (?, ?, ?) ON CONFLICT (k) DO UPDATE SET "

# A weight, a mode, SQL, and a letter for each parameter.
STATEMENTS = [
    (9, "one", "BEGIN", ""),
    (2, "one", "BEGIN ISOLATION LEVEL REPEATABLE READ", ""),
    (9, "one", "COMMIT", ""),
    (6, "one", "ROLLBACK", ""),
    (3, "one", "SAVEPOINT a", ""),
    (1, "one", "SAVEPOINT b", ""),
    (3, "one", "ROLLBACK TO SAVEPOINT a", ""),
    (1, "one", "ROLLBACK TO b", ""),
    (1, "one", "RELEASE a", ""),
    (3, "one", "PREPARE TRANSACTION '{gid}'", ""),
    (3, "one", "COMMIT PREPARED '{gid}'", ""),
    (2, "one", "ROLLBACK PREPARED '{gid}'", ""),
    (1, "one", "SELECT gid FROM pg_prepared_xacts WHERE gid LIKE 'g%' ORDER BY gid", ""),
    (4, "one", "INSERT INTO t VALUES (?, ?, ?)", "kvw"),
    (2, "one", "INSERT INTO t (k, v) VALUES (?, ?), (?, ?) RETURNING k, u", "kvkv"),
    (3, "one", "INSERT INTO t VALUES (?, ?, ?) ON CONFLICT DO NOTHING", "kvw"),
    (4, "one", UPSERT + "v = excluded.v, u = excluded.u", "kvw"),
    (2, "one", UPSERT + "v = t.v + excluded.v WHERE t.v < excluded.v RETURNING v", "kvw"),
    (1, "one", UPSERT + "v = v + 1", "kvw"),
    (1, "one", "INSERT INTO t VALUES (?, 1), (?, 2) ON CONFLICT (k) DO UPDATE SET v = 3", "kk"),
    (1, "one", "INSERT INTO log VALUES (?) ON CONFLICT (k) DO NOTHING", "k"),
    (3, "batch", UPSERT + "v = excluded.v", "kvw" * 3),
    (2, "batch", "INSERT INTO log VALUES (?, ?)", "ks" * 2),
    (3, "one", "UPDATE t SET v = v * 2 - ? WHERE k = ?", "vk"),
    # Whether a bad value fails an update of no rows depends on the plan, so these values fit.
    (1, "one", "UPDATE t SET k = ?, u = ? WHERE k = ?", "kWk"),
    (3, "one", "DELETE FROM t WHERE k = ? RETURNING *", "k"),
    (1, "one", "DELETE FROM t WHERE u = ?", "w"),
    (2, "one", "SELECT v FROM t WHERE k = ? FOR UPDATE", "k"),
    (4, "one", "SELECT * FROM t ORDER BY u DESC, k", ""),
    (1, "one", "SELECT k FROM t WHERE v > ? AND NOT u IN (?, 'a') ORDER BY 1 LIMIT 2", "vw"),
    (1, "one", "SELECT count(*), count(u), coalesce(max(v), -1), min(k) FROM t", ""),
    (2, "one", "SELECT k, note || '.' FROM log WHERE note IS NOT NULL ORDER BY k, note", ""),
    (2, "one", "INSERT INTO log VALUES ({k}); INSERT INTO t VALUES ({k}, 1)", ""),
    (1, "one", "INSERT INTO log VALUES ({k}); COMMIT; INSERT INTO t VALUES ({k}, 1 / 0)", ""),
    (1, "one", "INSERT INTO log VALUES ('x')", ""),
    (1, "one", "SELECT nothing FROM t", ""),
    (2, "copy", "COPY t FROM STDIN", "cc"),
    (1, "copy", "COPY log (k, note) FROM STDIN WITH (FORMAT csv)", "qq"),
    (
        4,
        "one",
        "INSERT INTO typed VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
        "Kfnbstyu",
    ),
    (2, "one", "SELECT k, f::text, n::text, b, s, y, id FROM typed ORDER BY at, k", ""),
    (3, "one", "SELECT f, n, f::text::float8, n::real FROM typed ORDER BY k", ""),
    (1, "one", "SELECT k FROM typed WHERE at < ? OR n >= ? ORDER BY f, k", "tn"),
]


def parameter(rng: random.Random, kind: str) -> str:
    match kind:
        case "k" | "K":
            return f"i{rng.randrange(5 if kind == 'k' else 1000)}"
        case "v":
            return rng.choices([f"l{rng.randrange(9)}", "l-1", "-", f"l{2**62}"], [30, 1, 1, 1])[0]
        case "w":
            return rng.choices(["-", "sa", "sb", "sé'\\", "slong"], [12, 3, 3, 3, 1])[0]
        case "W":
            return rng.choice(["-", "sa", "sb"])
        case "s":
            return rng.choice(["s", "sit's", "s抹茶", 's"\\', "-"])
        case "f":
            return (
                f"f{rng.uniform(-1, 1) * 10.0 ** rng.choice([0, 3, 15, 16, -4, -5, 300, -300])!r}"
            )
        case "n":
            return f"n{rng.randrange(-(10**7), 10**7)}E{rng.choice([0, -1, -3, -3, -9])}"
        case "b":
            return rng.choice(["btrue", "bfalse", "-"])
        case "t":
            zone = rng.choice(["+00:00", "+09:00", "-03:30"])
            return f"t{rng.choice([1969, 2026])}-02-28T{rng.randrange(24):02}:00:00.120{zone}"
        case "y":
            return "y" + rng.randbytes(rng.randrange(4)).hex()
        case "u":
            return f"u{uuid.UUID(int=rng.getrandbits(128))}"
        case "c":
            return f"{rng.randrange(9)}|{rng.randrange(9)}" + rng.choice(
                ["|\\N"] * 6 + ["|\\\\", ""]
            )
    return f"{rng.randrange(5)}," + rng.choice(["", '""', '"a,""b"', "plain", "a,b"])


def script(seed: int, length: int) -> Iterator[str]:
    """It ends with no transaction and no table, so scripts can follow each other."""
    rng = random.Random(seed)
    for table in TABLES:
        yield f"0\tone\t{table}"
    for _, mode, sql, kinds in rng.choices(STATEMENTS, [s[0] for s in STATEMENTS], k=length):
        text = sql.format(gid=f"g{rng.randrange(2)}", k=rng.randrange(5))
        parameters = [parameter(rng, kind) for kind in kinds]
        yield "\t".join([str(rng.randrange(SESSIONS)), mode, text, *parameters])
    for session in range(SESSIONS):
        yield f"{session}\tone\tROLLBACK"
    for gid in ("g0", "g1"):
        yield f"0\tone\tCOMMIT PREPARED '{gid}'"
    yield "0\tone\tSELECT * FROM t ORDER BY k"
    for name in ("t", "log", "typed"):
        yield f"0\tone\tDROP TABLE {name}"
