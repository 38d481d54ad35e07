"""Runs in Spark's environment. Reads one query per line, and prints its pickled rows or error."""

import pickle
import sys

from pyspark.sql import SparkSession

settings = dict(argument.split("=", 1) for argument in sys.argv[1:])
spark = SparkSession.builder.config(map=settings).getOrCreate()
for query in sys.stdin:
    try:
        result = [row.asDict(recursive=True) for row in spark.sql(query).collect()]
    except Exception as e:
        result = str(e)[:2000]
    print(pickle.dumps(result).hex(), flush=True)
spark.stop()
