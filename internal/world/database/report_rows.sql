-- Makes a database of PostgreSQL 14 or later report each changed row as a notice, on the connection and during the
-- statement that changes it. internal/app/wire reads the notices. Their level is INFO, which no setting suppresses.
-- Their text is JSON in Base64, because the client's encoding may lack a character. Any other text means unknown rows.
--
-- Programs must not notice any of this. So the functions are in pg_catalog, which nobody drops or compares with a
-- model; the triggers are internal, like those of foreign keys; and pg_dump takes the rest for a part of PL/pgSQL.

-- Replaces each long value of a row with a hash. A document may be longer, because it is compared by its fields.
CREATE FUNCTION pg_catalog.holdfast_shorten(columns json) RETURNS json LANGUAGE plpgsql STRICT AS $$
BEGIN
  RETURN (
    SELECT json_object_agg(key, CASE
      WHEN octet_length(value::text) <= 1024 THEN value
      WHEN octet_length(value::text) <= 65536 AND value::text ~ '^"?[[{]' THEN value
      ELSE to_json('#' || hashtextextended(value::text COLLATE "C", 0)) END)
    FROM json_each(columns));
END $$;

-- The arguments are the columns of the table's unique indexes, with an empty argument after each index. The first index
-- is the table's key. A transaction reports up to 200 rows of each table, so that a bulk load stays cheap. "incomplete"
-- announces that it may change rows without a report from here on.
CREATE FUNCTION pg_catalog.holdfast_report() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog AS $$
DECLARE
  root oid := coalesce(pg_partition_root(TG_RELID), TG_RELID);
  names text[] := (pg_identify_object_as_address('pg_class'::regclass, root, 0)).object_names;
  old_columns json;
  new_columns json;
BEGIN
  IF TG_LEVEL = 'ROW' THEN
    old_columns := to_json(OLD);
    new_columns := to_json(NEW);
  END IF;
  IF octet_length(old_columns::text) > 1024 OR octet_length(new_columns::text) > 1024 THEN
    old_columns := holdfast_shorten(old_columns);
    new_columns := holdfast_shorten(new_columns);
  END IF;
  RAISE INFO USING ERRCODE = 'HF001', MESSAGE = encode(convert_to(json_build_object(
    'schema', nullif(names[1], 'public'), 'table', names[2],
    'change', TG_OP, 'key', TG_ARGV, 'old', old_columns, 'new', new_columns,
    'zone', extract(timezone FROM now())::int,
    'incomplete', nullif(current_setting('holdfast.rows_' || TG_RELID, true), '')::int >= 200
  )::text, 'UTF8'), 'base64');
  RETURN NULL;
EXCEPTION WHEN OTHERS THEN -- A value may have no form in JSON, which must not fail the program's statement.
  RAISE INFO USING ERRCODE = 'HF001', MESSAGE = 'unknown rows';
  RETURN NULL;
END $$;

-- Gives a table its triggers, or brings them up to date. Only a table that stores rows has triggers, so that it can be
-- attached as a partition. The rows of a temporary table concern no other session.
CREATE FUNCTION pg_catalog.holdfast_watch(watched regclass) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog AS $$
DECLARE
  reporter oid := 'holdfast_report'::regproc;
  key_size int;
  key_names bytea;
  disabled name;
BEGIN
  PERFORM FROM pg_class WHERE oid = watched AND relkind = 'r' AND relpersistence <> 't';
  IF NOT FOUND THEN
    RETURN;
  END IF;
  PERFORM FROM pg_trigger WHERE tgrelid = watched AND tgfoid = reporter;
  IF NOT FOUND THEN
    EXECUTE format($sql$
      CREATE TRIGGER holdfast_rows AFTER INSERT OR UPDATE OR DELETE ON %1$s FOR EACH ROW
      WHEN (set_config(%2$L, (('0' || coalesce(current_setting(%2$L, true), ''))::int + 1)::text, true)::int <= 200)
      EXECUTE FUNCTION holdfast_report();
      CREATE TRIGGER holdfast_truncate AFTER TRUNCATE ON %1$s EXECUTE FUNCTION holdfast_report()
      $sql$, watched, 'holdfast.rows_' || watched::oid);
  END IF;

  -- The triggers also fire after DISABLE TRIGGER ALL, and with session_replication_role = replica.
  LOOP
    SELECT tgname INTO disabled FROM pg_trigger WHERE tgrelid = watched AND tgfoid = reporter AND tgenabled <> 'A';
    EXIT WHEN NOT FOUND;
    EXECUTE format('ALTER TABLE ONLY %s ENABLE ALWAYS TRIGGER %I', watched, disabled);
  END LOOP;

  -- To replace a trigger would take a stronger lock than the program's statement has.
  SELECT coalesce(sum(size + 1), 0), coalesce(string_agg(names || decode('00', 'hex'), ''
    ORDER BY indisprimary DESC, indisreplident DESC, indexrelid), '')
  INTO key_size, key_names
  FROM pg_index, LATERAL (
    SELECT count(*) AS size,
      string_agg(convert_to(attname, getdatabaseencoding()) || decode('00', 'hex'), '' ORDER BY attnum) AS names
    FROM pg_attribute WHERE attrelid = watched AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])) AS columns
  WHERE indrelid = watched AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL;
  UPDATE pg_trigger SET tgisinternal = true, tgnargs = key_size, tgargs = key_names
  WHERE tgrelid = watched AND tgfoid = reporter AND (NOT tgisinternal OR tgargs <> key_names);
END $$;

CREATE FUNCTION pg_catalog.holdfast_watch_changed() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog AS $$
DECLARE
  changed oid;
BEGIN
  IF current_setting('holdfast.watching', true) = 'on' THEN
    RETURN;
  END IF;
  PERFORM set_config('holdfast.watching', 'on', true);
  FOR changed IN
    SELECT DISTINCT coalesce((SELECT indrelid FROM pg_index WHERE indexrelid = objid), objid)
    FROM pg_event_trigger_ddl_commands() WHERE classid = 'pg_class'::regclass ORDER BY 1
  LOOP
    PERFORM holdfast_watch(changed);
    IF pg_partition_root(changed) IS NOT NULL THEN
      PERFORM holdfast_watch(relid) FROM pg_partition_tree(changed) WHERE level > 0;
    END IF;
  END LOOP;
  PERFORM set_config('holdfast.watching', '', true);
  IF TG_TAG IN ('CREATE TABLE AS', 'SELECT INTO') THEN -- The rows are older than the triggers.
    RAISE INFO USING ERRCODE = 'HF001', MESSAGE = 'unknown rows';
  END IF;
END $$;

DO $$
BEGIN
  PERFORM pg_catalog.holdfast_watch(oid) FROM pg_catalog.pg_class WHERE oid >= 16384 AND relkind = 'r' ORDER BY oid;
END $$;

CREATE EVENT TRIGGER holdfast_watch ON ddl_command_end
WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'CREATE SCHEMA', 'CREATE INDEX', 'ALTER TABLE')
EXECUTE FUNCTION pg_catalog.holdfast_watch_changed();
ALTER EVENT TRIGGER holdfast_watch ENABLE ALWAYS;
ALTER EXTENSION plpgsql ADD EVENT TRIGGER holdfast_watch;

-- A migration may have revoked this by default.
GRANT EXECUTE ON FUNCTION pg_catalog.holdfast_shorten TO PUBLIC;
