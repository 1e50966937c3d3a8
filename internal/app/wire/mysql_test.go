package wire

import (
	"encoding/binary"
	"strings"
)

// my returns the packets of a payload.
func my(sequence byte, payload string) string {
	n := min(len(payload), mysqlFullPacket)
	packet := string([]byte{byte(n), byte(n >> 8), byte(n >> 16), sequence}) + payload[:n]
	if n == mysqlFullPacket {
		return packet + my(sequence+1, payload[n:])
	}
	return packet
}

func myOK(changed, status byte) string { return my(1, string([]byte{0, changed, 0, status, 0, 0, 0})) }
func myEOF(status byte) string         { return my(3, string([]byte{mysqlEOF, 0, 0, status, 0})) }

// myColumn defines a column of 32-bit integers.
func myColumn(name string) string {
	return my(2, "\x03def\x00\x00\x00"+string(rune(len(name)))+name+"\x00\x0c\x00\x00\x00\x00\x00\x00\x03\x00\x00\x00\x00\x00")
}

func myColumns(name string) string { return my(1, "\x01") + myColumn(name) }

func myLogin(capabilities uint64) []turn {
	c := string(binary.LittleEndian.AppendUint64(nil, capabilities))
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	return []turn{
		{received: my(0, "\x0a11.4\x00"+zeros(13)+c[:2]+zeros(3)+c[2:4]+zeros(7)+c[4:])},
		{sent: my(1, c[:4]+zeros(24)+c[4:]+"user\x00"), received: my(2, "\xfeplugin\x00")},
		{sent: my(3, "\x03Zq7"), received: myOK(0, 0)},
	}
}

const myPrepared = "\x00\x09\x00\x00\x00\x01\x00\x01\x00\x00\x00\x00" // ID 9, with a column and a parameter

var mysqlConversations = []conversation{
	{"several results", MySQL, append(myLogin(0),
		turn{my(0, "\x03CALL p()"), "CALL p()", myColumns("n") + myEOF(0) + my(4, "\x017") + myEOF(mysqlMoreResults) + myOK(0, 0), []string{"7"}},
		turn{my(0, "\x0e") + my(0, "\x03DO 1; DO 2"), "DO 1; DO 2", myOK(0, 0) + myOK(1, mysqlMoreResults) + myOK(2, 0), []string{"OK, 2 changed"}},
		turn{my(0, "\x03DELETE FROM t"), "DELETE FROM t", myOK(0, 0), []string{"OK, 0 changed"}},
		turn{my(0, "\x03COMMIT"), "COMMIT", myOK(0, 0), []string{"OK"}},
		turn{my(0, "\x03TABLE t"), "TABLE t", myColumns("n") + myEOF(0) + myEOF(0), []string{"no rows"}},
		turn{my(0, "\x03TABLE t"), "TABLE t", myColumns("n") + myEOF(0) + my(4, "\x00") + my(5, "\xfb") + myEOF(0), []string{"2 rows"}},
		turn{my(0, "\x03DO 1"), "DO 1", my(1, "\xff\xff\xffprogress") + my(1, "\xff\x26\x04#23000Duplicate entry 'Zq7'Zq7' for key 'a'"), []string{"ERROR: Duplicate entry '?'"}},
	)},
	{"prepared statements", MySQL, append(myLogin(0),
		turn{my(0, "\x16SELECT n FROM t WHERE a = ?"), "", my(1, myPrepared) + myColumn("?") + myEOF(0) + myColumn("n") + myEOF(0), nil},
		turn{my(0, "\x17\x09\x00\x00\x00"), "SELECT n FROM t WHERE a = ?", myColumns("n") + myEOF(0) + my(4, "\x00\x00\xff\xff\xff\xff") + myEOF(0), []string{"-1"}},
		turn{my(0, "\x17\x09\x00\x00\x00"), "SELECT n FROM t WHERE a = ?", myColumns("n") + myEOF(mysqlCursorExists), []string{"OK"}},
		turn{my(0, "\x1c\x09\x00\x00\x00"), "", my(1, "\x00\x00\x01\x00\x00\x00") + myEOF(0), nil},
		turn{my(0, "\x19\x09\x00\x00\x00") + my(0, "\x03DO 1"), "DO 1", myOK(0, 0), []string{"OK, 0 changed"}},
	)},
	{"the extensions of MariaDB", MySQL, append(myLogin(mysqlDeprecateEOF|mariaDBCacheMetadata),
		turn{
			my(0, "\x16SELECT n FROM t") + my(0, "\x17\xff\xff\xff\xff"), "SELECT n FROM t",
			my(1, myPrepared) + myColumn("?") + myColumn("n") + my(1, "\x01\x00") + my(2, "\x00\x00\x05\x00\x00\x00") + myEOF(0), []string{"5"},
		},
		turn{my(0, "\x16DELETE FROM t") + my(0, "\xfa\xff\xff\xff\xff"), "DELETE FROM t", my(1, "\x00\x0a"+strings.Repeat("\x00", 10)) + myOK(2, 0), []string{"OK, 2 changed"}},
	)},
	{"query attributes", MySQL, append(myLogin(mysqlOnly|mysqlQueryAttributes),
		turn{my(0, "\x03\x00\x01DO 1"), "DO 1", myOK(0, 0), []string{"OK, 0 changed"}},
		turn{my(0, "\x03\x01\x01\x00\x01\xfe\x00\x01a\x03Zq7DO 2"), "DO 2", myOK(0, 0), []string{"OK, 0 changed"}},
	)},
	{"a local file", MySQL, append(myLogin(0),
		turn{my(0, "\x03LOAD DATA LOCAL INFILE 'f'"), "LOAD DATA LOCAL INFILE '?'", my(1, "\xfbf"), nil},
		turn{my(255, "a") + my(0, "\x03DO 1") + my(1, ""), "", myOK(2, 0), []string{"OK, 2 changed"}},
	)},
}
