<?php
// See sources.py.

function draw(string $moment): void
{
    $sources = [
        'mt_rand' => mt_rand(), 'rand' => rand(), 'random_int' => random_int(0, PHP_INT_MAX),
        'random_bytes' => bin2hex(random_bytes(16)), 'openssl' => bin2hex(openssl_random_pseudo_bytes(16)),
        'time' => microtime(), 'uniqid' => uniqid(), 'uniqid_with_pid' => uniqid('', true),
        'pid' => getmypid(),
    ];
    foreach ($sources as $name => $value) {
        file_put_contents('drawn', "$moment/$name $value\n", FILE_APPEND);
    }
}

stream_set_timeout(STDIN, -1);
draw('start');
while (($line = fgets(STDIN)) !== false) {
    [$number, $verb] = explode(' ', trim($line));
    if ($verb === 'open') {
        draw('open');
    }
    echo $number, ' ', ['hello' => 'ok protocol=1', 'acquire' => 'no'][$verb] ?? 'ok', "\n";
}
